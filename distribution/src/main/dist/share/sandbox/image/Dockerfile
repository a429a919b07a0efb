# A host for "skep-sandbox start --containers". The sandbox copies Skep itself to a volume.
FROM debian:13-slim
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        docker.io docker-cli docker-buildx openjdk-25-jre-headless ca-certificates procps socat \
        iproute2 nftables iptables conntrack kmod wireguard-tools \
        haproxy rsync restic nfs-common git openssh-client \
    && apt-get clean \
    && rm -rf /var/lib/apt/lists/*
