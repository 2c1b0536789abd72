# The source RPM's. packaging/source-rpm puts the version in front. The binary packages are described once, in CMakeLists.txt, so
# this file has no %%files: packaging/rpm makes them, and they are put where rpmbuild puts its own.
Name: holdfast
Release: 1
Summary: Layer-4 load balancer that keeps connections
License: BSD-2-Clause AND MIT
Source0: holdfast-%{version}.tar.gz

BuildRequires: bpftool clang cmake gcc help2man ninja-build protobuf-c-compiler rpm-build
BuildRequires: pkgconfig(ck) pkgconfig(jansson) pkgconfig(libbpf) pkgconfig(libcap-ng) pkgconfig(libcares) pkgconfig(libcurl)
BuildRequires: pkgconfig(libmicrohttpd) pkgconfig(libmnl) pkgconfig(libprotobuf-c) pkgconfig(libsodium) pkgconfig(libsystemd)
BuildRequires: pkgconfig(libuv) pkgconfig(yaml-0.1)

%global debug_package %{nil}

%description
Holdfast forwards packets for anycast addresses to backends by XDP.
Established connections survive any change of its nodes.

This builds holdfast, holdfast-host and holdfast-feed.

%prep
%setup -q

%build
packaging/rpm

%install
install -D -m 644 -t %{_rpmdir}/%{_target_cpu} build-rpm/*.rpm
