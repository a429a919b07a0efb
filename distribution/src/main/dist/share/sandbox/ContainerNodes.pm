# Runs each node as a container with its own engine. A label marks all objects of the sandbox in the user's engine.
package ContainerNodes;
use strict;
use warnings;
use Cwd qw(abs_path getcwd);
use Socket qw(inet_aton inet_ntoa);
use Sandbox;

# The engine gives the lower addresses to the containers that forward ports.
my $ADDRESS_OFFSET = 100;
# A mount at one of these paths would hide files of the node.
my $SYSTEM_PATH = qr{^/(?:|tmp|run|usr|var(?:/lib|/log|/tmp)?|usr/share
    |(?:bin|dev|etc|lib|lib64|proc|sbin|sys|usr/(?:s?bin|lib|libexec)|var/lib/(?:docker|skep))(?:/.*)?)\z}xs;

sub client { ('docker', '--host', $sandbox{engine}) }
sub docker { run_quietly(client(), @_) =~ s/\n\z//r }
sub label { "org.skep.sandbox=$<:$dir" }
sub name { join '-', 'skep', short_hash($dir, $<), @_ }

sub find {
    my ($kind, @options) = @_;
    return split ' ', docker($kind, 'ls', $kind eq 'container' ? '--all' : (), '--quiet', '--filter=label=' . label(), @options);
}

sub network_address {
    my ($offset) = @_;
    my $network = inet_aton($sandbox{network} // die "the start of the sandbox did not finish: run 'skep-sandbox rm'\n");
    return inet_ntoa(pack 'N', unpack('N', $network) + $offset);
}

sub node_address { network_address($ADDRESS_OFFSET + substr($_[1], length 'node')) }
sub manager_address { node_address(@_) . ':2377' }

# Returns the access mode, rw or ro, of each directory that the nodes have under the same path as this machine.
sub shares {
    my (undef, @requested) = @_;
    my $is_shareable = sub { defined $_[0] && -d $_[0] && $_[0] !~ $SYSTEM_PATH && $_[0] !~ /\n/ };
    my %shares = map { $_ => 'ro' } grep { $is_shareable->($_) } $home, abs_path($ENV{HOME} // '/');
    $shares{ getcwd() } = 'rw' if $is_shareable->(getcwd());
    for my $path (@requested) {
        die "cannot share '$path': there is no such directory\n" unless -d $path;
        die "cannot share '$path': the nodes need their own directory there; share another directory\n"
            unless $is_shareable->(abs_path($path));
        $shares{ abs_path($path) } = 'rw';
    }
    my @writable = grep { $shares{$_} eq 'rw' } keys %shares;
    for my $path (keys %shares) {
        delete $shares{$path} if grep { index($path, "$_/") == 0 } @writable;
    }
    return %shares;
}

# Returns the image's ID. The default image's tag changes with its Dockerfile.
sub prepare_image {
    my (undef, $requested) = @_;
    print STDERR "The nodes are privileged containers, so they do not protect this machine from untrusted images.\n";
    my $context = "$home/share/sandbox/image";
    my $image = $requested // 'skep-sandbox-node:' . short_hash(read_file("$context/Dockerfile"));
    my @inspect = (qw(image inspect --format {{.Id}} --), $image);
    my $id = eval { docker(@inspect) };
    return $id if $id;
    die $@ unless $@ =~ /no such image/i;
    print STDERR "Building the image $image. This is needed only once, and takes a few minutes.\n" unless $requested;
    my @command = $requested ? ('pull', '--', $image) : (qw(build --force-rm --tag), $image, $context);
    system('sh', '-c', 'exec "$@" >&2', 'sh', client(), @command) == 0
        or die "cannot $command[0] the image $image: see the messages above, or select another image with --image\n";
    return docker(@inspect);
}

sub create {
    my (undef, %shares) = @_;
    print STDERR 'The nodes share ', join(', ', map { $shares{$_} eq 'ro' ? "$_ (read-only)" : $_ } sort keys %shares), ".\n";
    write_file("$dir/exchange/shares", map { "$shares{$_} $_\n" } sort keys %shares);
    create_network();
    # A node's own DNS server is on its loopback interface, which builds and containers without networks cannot reach.
    my @servers = docker(qw(run --rm --label), label(), qw(--entrypoint cat), $sandbox{image}, '/etc/resolv.conf')
        =~ /^nameserver\s+(\S+)/mg;
    create_node($_, "--env=DNS_SERVERS=@servers", map { bind_mount($_, $_, $shares{$_}) } keys %shares) for nodes();
}

# Nodes need fixed addresses, which the engine allows only in an explicit subnet. The first network finds a free subnet.
sub create_network {
    my $option = 'com.docker.network.driver.mtu';
    my $mtu = docker(qw(network inspect bridge --format), qq({{index .Options "$option"}}));
    my @create = (qw(network create --label), label(), $mtu ? "--opt=$option=$mtu" : (), name());
    docker(@create);
    my ($subnet) = docker(qw(network inspect --format), '{{json .IPAM.Config}}', name()) =~ m{"([\d.]+/\d+)"};
    docker(qw(network rm), name());
    docker(@create, "--subnet=$subnet");
    $sandbox{network} = $subnet =~ s{/.*}{}r;
    save();
}

sub create_node {
    my ($node, @options) = @_;
    my ($loopback, $ui_port) = (address($node), $sandbox{port});
    create_private_directory("$dir/$node");
    create_private_directory("$dir/$node/shell");
    write_file("$dir/$node.conf", <<"END");
runtime = docker
ssh-addr = 0.0.0.0:8022
ui-addr = $loopback:$ui_port
reboot-command = kill -USR1 1
END
    docker('create', '--name', name($node), '--hostname', $node, '--label', label(),
        qw(--privileged --cgroupns private --init --restart on-failure --tmpfs /run:exec --shm-size 1g),
        '--network', name(), '--network-alias', $node, '--ip', ContainerNodes->node_address($node),
        "--publish=$loopback:@{[ssh_port()]}:8022", "--publish=$loopback:$ui_port:$ui_port",
        "--env=UI_ADDRESS=$loopback:$ui_port", '--env=SKEPD_OPTS',
        '--env=FORWARDER_ADDRESSES=' . network_address(2) . '-' . network_address($ADDRESS_OFFSET),
        (map { '--mount=source=' . name($node, $_) . ",target=/var/lib/$_,volume-label=" . label() } qw(docker skep)),
        '--mount=source=' . name('backups') . ',target=/sandbox/backups,volume-label=' . label(),
        bind_mount($home, '/sandbox/skep', 'ro'), bind_mount("$dir/$node.conf", '/sandbox/skep.conf', 'ro'),
        bind_mount("$dir/$node", '/sandbox/sockets', 'rw'), bind_mount("$dir/exchange", '/sandbox/exchange', 'rw'),
        -d '/lib/modules' ? '--volume=/lib/modules:/lib/modules:ro' : (), @options,
        qw(--entrypoint sh), $sandbox{image}, '/sandbox/skep/share/sandbox/node-init');
}

# The value of --mount is a line of CSV.
sub bind_mount {
    my ($source, $target, $mode) = map { s/"/""/gr } @_;
    return qq(--mount=type=bind,"source=$source","target=$target") . ($mode eq 'ro' ? ',readonly' : '');
}

sub exist { scalar map { find($_) } qw(container volume network) }

sub remove {
    for my $kind (qw(container volume network)) {
        wait_until("the engine has removed each $kind with the label " . label(), sub {
            my @found = find($kind) or return 1;
            eval { docker($kind, 'rm', $kind eq 'container' ? qw(--force --volumes) : (), @found); 1 }
                or $@ =~ /already in progress/ or die $@;
            return 0;
        });
    }
}

sub is_running { docker(qw(ps --quiet --filter), 'name=^/?' . name($_[1]) . '$') ne '' }

sub host_key { docker('exec', name($_[1]), qw(cat /var/lib/skep/ssh/host_key.pub)) . "\n" }

sub power_on {
    my (undef, @nodes) = @_;
    unlink map { "$dir/$_/output" } @nodes;
    docker('start', map { name($_) } @nodes);
    for my $node (@nodes) {
        wait_until("$node has started (see $dir/$node/output)", sub {
            my $output = read_file("$dir/$node/output") // '';
            die "$node cannot start: $1" if $output =~ /(.*)^The node has stopped/ms;
            return $output =~ /^skepd \S+ ready/m;
        });
    }
}

sub power_off {
    my (undef, @nodes) = @_;
    my @containers = map { name($_) } grep { ContainerNodes->is_running($_) } @nodes or return;
    docker($_, @containers) for qw(kill wait);
}

sub load_images {
    my (undef, $node, @images) = @_;
    eval { docker(qw(image inspect --), @images) } // die "cannot load the images; pull or build them first: $@";
    my $pipeline = 'engine=$1 node=$2; shift 2;
        docker --host "$engine" save -- "$@" | docker --host "$engine" exec -i "$node" docker load';
    local $timeout = 0;
    # The client reports success for an empty archive too.
    run_quietly('sh', '-c', $pipeline, 'sh', $sandbox{engine}, name($node), @images) =~ /^Loaded image/m
        or die "cannot load @images on $node: check them with 'docker save'\n";
}

# Returns a function that closes the port. The engine listens on the port, because ports below 1024 require root.
sub open_port {
    my (undef, $port) = @_;
    my ($number, $protocol) = split m{/}, $port;
    die "skepd uses this port on each node\n" if $port =~ m{^(2377|2378|8022|$sandbox{port})/tcp};
    my $id = docker('create', '--name', name($protocol, $number), '--label', label(), '--network', name(), '--init',
        "--publish=127.0.0.1:$number:$port", qw(--restart on-failure),
        bind_mount("$home/share/sandbox", '/sandbox', 'ro'), bind_mount("$dir/exchange", '/exchange', 'ro'),
        qw(--entrypoint perl), $sandbox{image}, qw(/sandbox/forward-port 0.0.0.0), $port, '/exchange');
    my $close = sub { docker(qw(rm --force --volumes), $id) };
    return $close if eval { docker('start', $id) };
    my $error = $@;
    $close->();
    die $error;
}

sub close_ports {
    my @containers = find('container', '--filter=name=-(tcp|udp)-') or return;
    docker(qw(rm --force --volumes), @containers);
}

1;
