# What each job needs, by the names of Debian's packages, and how to recognise it from another source.

declare -A packages=(
    [build]="cmake ninja-build gcc clang bpftool pkg-config libc6-dev linux-libc-dev
             libbpf-dev libuv1-dev libyaml-dev libsodium-dev libmnl-dev libcap-ng-dev libsystemd-dev
             libprotobuf-c-dev protobuf-c-compiler libcurl4-openssl-dev libc-ares-dev
             libmicrohttpd-dev libjansson-dev libck-dev libcmocka-dev"
    [demo]="bird2 iproute2 netbase ethtool procps util-linux diffutils curl openssl gojq python3"
    [name-server]="dnsmasq-base" # for the cluster that the demo leaves
    [servers]="conntrack nginx redis-server rsyslog strace systemd" # for integration/chaos and some scenarios
    [release]="libhttp-parser-dev" # 0.5.0 needs it
    [bench]="haproxy iperf3 wrk"
    [ccache]="ccache"
    [manual]="mkdocs"
    [coverage]="llvm libclang-rt-dev"
    [package]="help2man dpkg-dev debootstrap file"
    [policy]="lintian"
    [rpm]="rpm"
    [try-rpm]="rpmlint dnf systemd"
    [try-release]="docker-registry curl iproute2 jq openssl"
    [foreign-image]="qemu-user-static arch-test"
    [image]="buildah podman crun mmdebstrap python3"
    [kubernetes]="etcd-server catatonit busybox-static iptables python3 buildah podman crun mmdebstrap"
    [boot]="systemd-container"
    [ansible]="ansible-core openssh-client"
    [kernel]="qemu-system-x86 seabios cpio kmod busybox-static iproute2"
    [stock]="qemu-system-x86 qemu-utils seabios mmdebstrap e2fsprogs openssh-client python3 jq tcpdump"
    [ipvs]="ipvsadm iptables"
    [sysroot]="cmake ninja-build make dpkg-dev clang bpftool pkg-config protobuf-c-compiler" # scripts/sysroot has the libraries
    [amd64]=$([ "$(uname -m)" = x86_64 ] && echo gcc || echo gcc-x86-64-linux-gnu)
    [arm64]=$([ "$(uname -m)" = aarch64 ] && echo gcc || echo gcc-aarch64-linux-gnu)
    [qemu-user]="qemu-user"
    [qemu-arm64]="qemu-system-arm cpio"
    [test]="git python3 jq ncat tcpdump keepalived redis-server python3-aiosmtpd
            python3-grpcio python3-protobuf"
    [sanitizers]="libclang-rt-dev"
    [lint]="clang-format-14 clang-tidy-14 shellcheck flake8 mypy npm"
    [browser]="chromium-headless-shell npm"
    [prometheus]="prometheus"
    [picture]="pngquant"
)
packages[gate]="${packages[demo]} frr iputils-ping nftables" # the gate's labs
packages[lab]="${packages[gate]} dnsmasq-base ngtcp2-client ngtcp2-server mptcpize"

# A check of what the package provides. For all others it is `has_program PACKAGE`.
declare -A checks=(
    [ansible-core]="has_program ansible-playbook"
    [bird2]="has_program bird birdc"
    [bpftool]="has_tool bpftool"
    [clang]="has_tool clang"
    [cmake]="has_version cmake 3.20"
    [diffutils]="has_program diff cmp"
    [dnsmasq-base]="has_program dnsmasq"
    [frr]="has_program vtysh"
    [gcc]="has_working gcc"
    [gojq]="has_working gojq"
    [iproute2]="has_program ip ss tc"
    [iputils-ping]="has_program ping"
    [jq]="has_version jq 1.6"
    [libbpf-dev]="has_library libbpf >= 1.1"
    [libc-ares-dev]="has_library libcares"
    [libc6-dev]="has_header argp.h"
    [libcap-ng-dev]="has_library libcap-ng"
    [libck-dev]="has_library ck >= 0.7"
    [libclang-rt-dev]="has_sanitizers address,undefined"
    [libcmocka-dev]="has_library cmocka"
    [libcurl4-openssl-dev]="has_library libcurl >= 7.76"
    [libhttp-parser-dev]="has_header http_parser.h"
    [libjansson-dev]="has_library jansson >= 2.13"
    [libmicrohttpd-dev]="has_library libmicrohttpd >= 0.9.72"
    [libmnl-dev]="has_library libmnl"
    [libprotobuf-c-dev]="has_library libprotobuf-c >= 1.3.3"
    [libsodium-dev]="has_library libsodium"
    [libsystemd-dev]="has_library libsystemd"
    [libuv1-dev]="has_library libuv >= 1.42"
    [libyaml-dev]="has_library yaml-0.1"
    [linux-libc-dev]="has_header linux/bpf.h"
    [netbase]="has_database protocols"
    [nftables]="has_program nft"
    [ngtcp2-client]="has_program gtlsclient"
    [ngtcp2-server]="has_program gtlsserver"
    [ninja-build]="has_working ninja"
    [openssh-client]="has_program ssh"
    [pkg-config]="has_working pkg-config"
    [procps]="has_program sysctl pgrep pkill"
    [protobuf-c-compiler]="has_program protoc-gen-c"
    [python3]="has_program /usr/bin/python3" # labs run it as other users, too
    [python3-aiosmtpd]="has_python_module aiosmtpd"
    [python3-grpcio]="has_python_module grpc"
    [python3-protobuf]="has_python_module google.protobuf"
    [systemd]="has_program /lib/systemd/systemd-networkd"
    [util-linux]="has_program flock nsenter setpriv setsid unshare"
)

has_program() { # NAME...
    local name
    for name; do type -P "$name" || return 1; done
}
has_working() { "$1" --version; } # PROGRAM
has_version() { # PROGRAM OLDEST
    [[ $("$1" --version) =~ [0-9]+\.[0-9.]+ ]] && printf '%s\n' "$2" "${BASH_REMATCH[0]}" | sort -CV
}
has_tool() { scripts/find-tool "$1"; }
has_library() { pkg-config --exists "$*"; } # NAME [>= VERSION]
has_header() { gcc -E -include "$1" -x c /dev/null; }
has_database() { [ -n "$(getent "$1")" ]; }
has_python_module() { /usr/bin/python3 -c "import $1"; }
has_sanitizers() { clang -fsanitize="$1" -x c - -o /dev/null <<<'int main(void) { return 0; }'; }

is_installed() { [[ $(dpkg-query -W -f='${Status}' "$1") = *'ok installed' ]]; } # PACKAGE
is_provided() { is_installed "$1" || ${checks[$1]:-has_program $1}; } >/dev/null 2>&1 # PACKAGE

# In words that hold on any distribution.
describe_package() { # PACKAGE
    local check what
    read -r check what <<<"${checks[$1]:-has_program $1}"
    case $check in
    has_version) echo "program $what or newer" ;;
    has_working | has_tool) echo "program $what" ;;
    has_library) echo "library $what, with headers" ;;
    has_python_module) echo "Python module $what" ;;
    *) echo "${check#has_} $what" ;;
    esac
}
