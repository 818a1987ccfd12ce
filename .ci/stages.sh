# shellcheck shell=bash
# Runs the stages of .ci/run and .ci/long. Each stage runs even if an earlier one has failed.

# No source changes between the builds here.
export CARGO_INCREMENTAL=0
# As in .cargo/config.toml, for the crates that tests build outside the checkout.
export MALLOC_CONF=thp:always,metadata_thp:always
# Many tests provoke panics, whose backtraces would bury the message of a failure.
export RUST_BACKTRACE=0

# Clusters of this commit must roll to the checkout, and back.
# shellcheck disable=SC2034 # Both scripts use it.
last_release=11b429ca

target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
touch "$scratch"/{passed,failed,background}

# With SYNOD_DRY_RUN=1, only prints the command.
stage() { # stage NAME COMMAND…
    local name=$1 started=$SECONDS outcome=passed log TIMEFORMAT="CPU time: %0U s user, %0S s system"
    shift
    [ -z "${SYNOD_DRY_RUN:-}" ] || { echo "$*"; return; }
    echo "=== $name"
    log=$(mktemp -p "$scratch")
    time "$@" 2>&1 | tee "$log" || outcome=failed
    echo "$outcome: $name" >>"$scratch/$outcome"
    if [ $outcome = failed ]; then
        sed -nE 's/^test (.*[^ ]) +\.\.\. FAILED$/    \1/p; s/^NOT +/    /p; s/^error: .*(to rerun pass)/    \1/p' \
            "$log" >>"$scratch/failed"
    fi
    echo "=== $name: $outcome after $((SECONDS - started)) s"
}

# Runs stages at the lowest priority and in their own build directory, while other stages wait for timers or the disk.
in_background() { # in_background FUNCTION
    {
        renice -n 19 -p "$BASHPID" >/dev/null
        CARGO_TARGET_DIR=$target/$1 "$1"
    } >>"$scratch/background" 2>&1 &
    background=$!
}

# Names the failed stages and tests, and fails if there is one.
finish() {
    [ -z "${background:-}" ] || wait "$background" || echo "failed: the background stages" >>"$scratch/failed"
    cat "$scratch/background"
    [ -z "${SYNOD_DRY_RUN:-}" ] || return 0
    echo "=== finished after $((SECONDS / 60)) minutes"
    cat "$scratch/failed"
    echo "stages: $(wc -l <"$scratch/passed") passed, $(grep -c ^failed "$scratch/failed") failed"
    [ ! -s "$scratch/failed" ]
}
