# shellcheck shell=bash disable=SC2154 # stages.sh sets `target` and `scratch`.
# Installs the programs that stages need: with apt, with pip, and with rustup or from conda-forge.

conda=$(command -v micromamba mamba conda | head -n 1)

has() { command -v "$1" >/dev/null; }

# Installs Debian packages, unless the program is there already.
need() { # need PROGRAM PACKAGE…
    local sudo=
    has "$1" && return
    [ "$(id -u)" = 0 ] || sudo=sudo
    $sudo apt-get update -qq && $sudo apt-get install -y -qq --no-install-recommends "${@:2}"
}

# TLC needs Java and pip, and its distributed mode a JDK.
install_basics() {
    need javac default-jdk-headless && need pip python3-pip && need cc gcc libc6-dev &&
        { cargo fmt --version || rustup component add rustfmt; } &&
        { cargo clippy --version || rustup component add clippy; } && cargo fetch --locked
}

# Prints the directory of an environment with these packages, which it creates on first use.
conda_environment() { # conda_environment PACKAGE…
    local prefix
    prefix=${XDG_CACHE_HOME:-$HOME/.cache}/synod/conda-$(cksum <<<"$*" | cut -d ' ' -f 1)
    if [ ! -e "$prefix/complete" ]; then
        rm -rf "$prefix"
        "$conda" create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$@" >&2 || return
        touch "$prefix/complete"
    fi
    echo "$prefix"
}

# Runs a command with the standard library of another target.
with_target() { # with_target TARGET COMMAND…
    rustup target add "$1" && "${@:2}"
}

# Runs a command with the llvm-cov and llvm-profdata of the compiler's LLVM.
with_llvm_tools() { # with_llvm_tools COMMAND…
    local root
    root=$(dirname "$(rustc --print target-libdir)")
    [ -x "$root/bin/llvm-cov" ] || rustup component add llvm-tools || return
    PATH=$root/bin:$PATH "$@"
}

# Installing Debian's chrony would start a service that sets the clock, so the package is only unpacked.
with_chrony() { # with_chrony COMMAND…
    if ! has chronyd; then
        need chronyd libcap2 libgnutls30 libseccomp2 || return
        (cd "$scratch" && apt-get download -qq chrony && dpkg -x chrony_*.deb chrony) || return
        local -x SYNOD_CHRONYD=$scratch/chrony/usr/sbin/chronyd
    fi
    "$@"
}

with_mdbook() { # with_mdbook COMMAND…
    local root=$target/mdbook
    if [ -n "$conda" ]; then
        root=$(conda_environment mdbook=0.5.2) || return
    else
        cargo install --locked --root "$root" mdbook@0.5.2 || return
    fi
    PATH=$root/bin:$PATH "$@"
}
