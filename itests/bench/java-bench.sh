# Sourced by benchmarks that run a Java class from itests. Compiles the classes only if they are out of date.
archive=$dist.tar.gz
classpath=$root/itests/target/bench.classpath

compile() { # OPTION...
    (cd "$root" && ./mvnw -q -ntp -pl itests "$@" -Dmdep.outputFile="$classpath" \
        test-compile org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath) && touch "$classpath"
}

if [[ ! -f $classpath || $(find "$archive" "$root"/{,itests/}pom.xml "$root/itests/src" -type f -newer "$classpath") ]]; then
    echo "Compiling the tests" >&2
    # Compiling only itests takes seconds, but requires the other modules to be installed.
    compile >/dev/null 2>&1 || compile -am
fi

run_java_bench() { # CLASS ARGUMENT...: runs a class that prints label|Skep|unit|peer for each result
    local status=0 what ours unit peer
    java -XX:+UseSerialGC -Dskep.distribution="$archive" -Dskep.sources="$root" \
        -Dskep.work="$root/itests/target/work" -cp "$root/itests/target/test-classes:$(<"$classpath")" \
        "$@" >"$work/results" || status=$?
    while IFS='|' read -r what ours unit peer; do
        row "$what" "$ours" "$unit" "$peer"
    done <"$work/results"
    return $status
}
