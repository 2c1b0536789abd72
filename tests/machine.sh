# Virtual machines with a kernel of Debian's, without hardware help, disk or installation: all that
# one runs is in its initrd. Source it after scripts/common.sh.

# The program and its libraries.
put_into() { # ROOT FOLDER PROGRAM...
    mkdir -p "$1/$2" "$1/lib/x86_64-linux-gnu" "$1/lib64"
    cp "${@:3}" "$1/$2/"
    ldd "${@:3}" | awk '$2 == "=>" { print $3 }' | sort -u |
        while read -r library; do cp -L "$library" "$1/lib/x86_64-linux-gnu/"; done
    cp -L /lib64/ld-linux-x86-64.so.2 "$1/lib64/"
}

# The lines of standard input run after the file systems are there, and the machine ends with them.
make_initrd() { # ROOT FILE
    mkdir -p "$1"/{bin,proc,sys,dev,tmp,run,etc,usr/lib/systemd}
    cp "${BUSYBOX:-/bin/busybox}" "$1/bin/"
    {
        cat <<'END'
#!/bin/busybox sh
/bin/busybox --install -s /bin
export PATH=/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t bpf bpf /sys/fs/bpf
mount -t devtmpfs dev /dev
ip link set lo up
uname -r
END
        cat
        echo poweroff -f
    } >"$1/init"
    chmod +x "$1/init"
    (cd "$1" && find . | cpio -o -H newc --quiet | gzip -1) >"$2"
}

# Unpacks a kernel of Debian's into FOLDER/kernel, from whichever release has that version, without a
# word to this machine's own apt. PACKAGE: linux-image-amd64 has the drivers of real cards; the default
# is the one for clouds.
fetch_kernel() { # VERSION FOLDER [PACKAGE]
    local release=bookworm image package=${3:-linux-image-cloud-amd64}
    [ "$1" = 6.1 ] || release=trixie
    mkdir -p "$2"/{lists/partial,cache/archives/partial}
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
        "$(debian_mirror) $release main" >"$2/sources"
    apt_there() {
        "$1" -o Dir::Etc::SourceList="$2/sources" -o Dir::Etc::SourceParts=/dev/null \
            -o Dir::State::Lists="$2/lists" -o Dir::Cache="$2/cache" -o APT::Sandbox::User=root \
            "${@:3}"
    }
    apt_there apt-get "$2" update -q >"$2/log" 2>&1 ||
        { cat "$2/log" >&2; die "apt-get finds no packages of $release"; }
    image=$(apt_there apt-cache "$2" depends "$package" |
        awk '/Depends: linux-image-6/ { print $2; exit }')
    [ -n "$image" ] || die "$release has no $package"
    (cd "$2" && apt_there apt-get "$2" download -q "$image" >/dev/null &&
        dpkg -x "$image"_*.deb kernel)
}

# Its serial line is the standard output. With a thread for each of its processors QEMU fails now and
# then if this machine is busy, and so does the kernel's test of its timer. The plainest
# processor is the fastest to emulate.
boot() { # KERNEL-FOLDER INITRD QEMU-OPTION...
    timeout 2400 qemu-system-x86_64 -accel tcg,thread=single -cpu qemu64 -m 2048 -nographic \
        -no-reboot "${@:3}" -kernel "$1"/boot/vmlinuz-* -initrd "$2" \
        -append "console=ttyS0 quiet panic=-1 no_timer_check"
}
