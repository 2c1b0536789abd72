// SPDX-License-Identifier: BSD-2-Clause
#include "lib/card.h"

#include <glob.h>
#include <linux/ethtool.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "lib/ethtool.h"
#include "lib/format.h"
#include "lib/log.h"

#define MLX5_PAGE_MTU 3498 /* what fits in a page with XDP's headroom and the kernel's own data */

/* What drivers need before they accept a native program. */
static const struct needs {
	const char *driver;
	uint32_t since; /* the first kernel in which it has XDP, if that is after 6.1 */
	uint32_t mtu;	/* the largest; 0: any */
	uint32_t until; /* the first kernel that accepts a larger one; 0: none does */
	bool is_half;	/* XDP needs as many more queues for sending as there are for receiving */
	bool keeps_running;   /* it takes a first program without a restart of the card */
	const char *features; /* arguments of `ethtool -K` */
	const char *rings;    /* and of `ethtool -G` */
} drivers[] = {
	{ .driver = "mlx5_core", .features = "lro off rx-gro-hw off" },
	{ .driver = "i40e", .mtu = 3046, .until = 6004 },
	{ .driver = "ice", .mtu = 3046, .until = 6003 },
	{ .driver = "ixgbe", .mtu = 3046, .features = "lro off" },
	{ .driver = "igb", .mtu = 3046 },
	{ .driver = "igc", .mtu = 1500 },
	{ .driver = "vmxnet3", .since = 6006, .mtu = 3046 },
	{ .driver = "ena", .mtu = 3498, .is_half = true },
	{ .driver = "gve", .mtu = 2032, .is_half = true, .features = "lro off" },
	{ .driver = "bnxt_en", .rings = "tcp-data-split off" },
	{ .driver = "virtio_net",
	  .keeps_running = true,
	  .mtu = 3506,
	  .until = 6003,
	  .features = "rx-gro-hw off" },
	{ .driver = "hv_netvsc", .keeps_running = true, .features = "lro off" },
};

static bool is_driver(const struct hf_card *card, const char *name)
{
	return strcmp(card->driver, name) == 0;
}

static uint32_t read_kernel(void)
{
	struct utsname name;
	unsigned int major = 0, minor = 0;

	uname(&name);
	sscanf(name.release, "%u.%u", &major, &minor);
	return major * 1000 + minor;
}

static void read_queues(struct hf_card *card)
{
	struct ethtool_channels channels = { .cmd = ETHTOOL_GCHANNELS };

	if (!hf_ethtool(card->interface, &channels))
		return;
	card->queues = channels.combined_count + channels.rx_count;
	card->queues_max = channels.max_combined ? channels.max_combined : channels.max_rx;
}

static void read_driver(const char *interface, char driver[HF_CARD_DRIVER])
{
	struct ethtool_drvinfo info = { .cmd = ETHTOOL_GDRVINFO };

	snprintf(driver, HF_CARD_DRIVER, "%s", hf_ethtool(interface, &info) ? info.driver : "");
}

/* Whether there are VLANs on the interface, or on the bond or bridge that it is in. */
static bool has_vlans(const char *interface)
{
	char driver[HF_CARD_DRIVER];
	glob_t above;
	bool found = false;

	if (glob(HF_FORMAT("/sys/class/net/%s/{.,master}/upper_*", interface), GLOB_BRACE, NULL,
		 &above) == 0)
		for (size_t i = 0; i < above.gl_pathc; i++) {
			read_driver(strstr(above.gl_pathv[i], "upper_") + strlen("upper_"), driver);
			found |= strcmp(driver, HF_VLAN_DRIVER) == 0;
		}
	globfree(&above);
	return found;
}

static void read_mtu_of(const char *interface, char name[IF_NAMESIZE])
{
	char bond[128];
	ssize_t length;

	length = readlink(HF_FORMAT("/sys/class/net/%s/bonding_slave/../master", interface), bond,
			  sizeof(bond) - 1);
	bond[length > 0 ? length : 0] = '\0';
	snprintf(name, IF_NAMESIZE, "%s", length > 0 ? basename(bond) : interface);
}

static bool takes_tags(const char *interface)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	return hf_ethtool(interface, &flags) && (flags.data & ETH_FLAG_RXVLAN) &&
	       has_vlans(interface);
}

void hf_card_each(const char *interface, void (*take)(void *context, const char *card),
		  void *context)
{
	glob_t members;

	if (glob(HF_FORMAT("/sys/class/net/%s/bonding/../lower_*", interface), 0, NULL, &members) ==
	    0)
		for (size_t i = 0; i < members.gl_pathc; i++)
			take(context, strstr(members.gl_pathv[i], "lower_") + strlen("lower_"));
	else
		take(context, interface);
	globfree(&members);
}

void hf_card_read(struct hf_card *card, const char *interface)
{
	struct ethtool_coalesce coalesce = { .cmd = ETHTOOL_GCOALESCE };

	*card = (struct hf_card){ .kernel = read_kernel() };
	snprintf(card->interface, sizeof(card->interface), "%s", interface);
	read_driver(interface, card->driver);
	card->mtu = hf_interface_mtu(interface);
	read_mtu_of(interface, card->mtu_of);
	card->processors = (uint32_t)sysconf(_SC_NPROCESSORS_ONLN);
	read_queues(card);
	card->is_striding = is_driver(card, "mlx5_core") &&
			    hf_ethtool_private_flag(interface, "rx_striding_rq");
	/* The driver refuses this command only in GQI mode. */
	card->has_no_room = is_driver(card, "gve") && !hf_ethtool(interface, &coalesce);
	card->takes_tags = takes_tags(interface);
}

/* Appends a command, to be run after those that are there. */
__attribute__((format(printf, 2, 3))) static void add(char command[HF_CARD_TEXT],
						      const char *format, ...)
{
	size_t length = strlen(command);
	va_list arguments;

	if (length)
		length += (size_t)snprintf(command + length, HF_CARD_TEXT - length, " && ");
	va_start(arguments, format);
	vsnprintf(command + length, HF_CARD_TEXT - length, format, arguments);
	va_end(arguments);
}

static void add_queues(char command[HF_CARD_TEXT], const struct hf_card *card)
{
	uint32_t half = card->queues_max / 2;

	if (card->queues <= half)
		return;
	if (is_driver(card, "gve"))
		add(command, "ethtool -L %s rx %u tx %u", card->interface, half, half);
	else
		add(command, "ethtool -L %s combined %u", card->interface, half);
}

static const struct needs *find_needs(const struct hf_card *card)
{
	for (size_t i = 0; i < sizeof(drivers) / sizeof(drivers[0]); i++)
		if (is_driver(card, drivers[i].driver))
			return &drivers[i];
	return NULL;
}

bool hf_card_remedy(const struct hf_card *card, bool is_refused, char command[HF_CARD_TEXT])
{
	const struct needs *needs = find_needs(card);

	command[0] = '\0';
	if (!needs)
		return false;
	if (needs->mtu && card->mtu > needs->mtu && (!needs->until || card->kernel < needs->until))
		add(command, "ip link set dev %s mtu %u", card->mtu_of, needs->mtu);
	if (card->is_striding && card->mtu > MLX5_PAGE_MTU && card->kernel < 6004)
		add(command, "ethtool --set-priv-flags %s rx_striding_rq off", card->interface);
	if (needs->is_half)
		add_queues(command, card);
	if (needs->features && is_refused)
		add(command, "ethtool -K %s %s", card->interface, needs->features);
	if (needs->rings && is_refused)
		add(command, "ethtool -G %s %s", card->interface, needs->rings);
	return command[0] != '\0';
}

bool hf_card_hides_packets(const struct hf_card *card, char command[HF_CARD_TEXT])
{
	command[0] = '\0';
	/* From Linux 6.18 on programs can fetch the headers (lib/packet/l2.h). */
	if (!card->is_striding || card->mtu <= MLX5_PAGE_MTU || card->kernel >= 6018)
		return false;
	add(command, "ethtool --set-priv-flags %s rx_striding_rq off", card->interface);
	return true;
}

const char *hf_card_tag_trouble(const struct hf_card *card, bool is_generic,
				char command[HF_CARD_TEXT])
{
	command[0] = '\0';
	if (!card->takes_tags)
		return NULL;
	add(command, "ethtool -K %s rxvlan off", card->interface);
	return is_generic ? "the driver takes VLAN tags off packets, so what is forwarded leaves "
			    "with two of them, and does not arrive"
			  : "the driver takes VLAN tags off packets, so answers to pings, resets "
			    "and reports of too big packets leave without one";
}

uint32_t hf_card_dropping_processors(const struct hf_card *card)
{
	/* These drivers send by the queue with the CPU's number, which there may not be. */
	if (!is_driver(card, "mlx5_core") && !is_driver(card, "i40e"))
		return 0;
	return card->queues && card->queues < card->processors ? card->processors - card->queues
							       : 0;
}

const char *hf_card_xdp_defect(const struct hf_card *card)
{
	char command[HF_CARD_TEXT];

	if (card->has_no_room)
		return "leaves native XDP no room for a tunnel's header";
	return hf_card_hides_packets(card, command) ? "puts packets where XDP can't read them"
						    : NULL;
}

static const char *find_xdp_drawback(const struct hf_card *card)
{
	if (is_driver(card, "vmxnet3") && card->kernel >= find_needs(card)->since)
		return "would take its link down for native XDP";
	return card->takes_tags ? "hides VLAN tags from XDP" : NULL;
}

static void describe_drawback(void *text, const char *name)
{
	struct hf_card card;
	const char *drawback;

	hf_card_read(&card, name);
	drawback = find_xdp_drawback(&card);
	if (drawback)
		snprintf(text, HF_CARD_TEXT, "interface %s %s", name, drawback);
}

bool hf_card_find_drawback(const char *interface, char text[HF_CARD_TEXT])
{
	text[0] = '\0';
	hf_card_each(interface, describe_drawback, text);
	return text[0];
}

static bool resets_for_xdp(const struct hf_card *card)
{
	const struct needs *needs = find_needs(card);

	return needs && !needs->keeps_running && card->kernel >= needs->since;
}

static void note_reset(void *resets, const char *name)
{
	struct hf_card card;

	hf_card_read(&card, name);
	*(bool *)resets |= resets_for_xdp(&card);
}

bool hf_card_resets(const char *interface)
{
	bool resets = false;

	hf_card_each(interface, note_reset, &resets);
	return resets;
}

static void warn_of_reset(void *context, const char *name)
{
	struct hf_card card;

	(void)context;
	hf_card_read(&card, name);
	if (resets_for_xdp(&card))
		hf_warning("the driver of interface %s, %s, restarts the card for native XDP: its "
			   "link may go down for a few seconds",
			   name, card.driver);
}

void hf_card_warn_of_reset(const char *interface)
{
	hf_card_each(interface, warn_of_reset, NULL);
}

void hf_card_go_below_vlans(char interface[IF_NAMESIZE])
{
	struct hf_card card;
	glob_t below;

	hf_card_read(&card, interface);
	if (strcmp(card.driver, HF_VLAN_DRIVER) != 0 ||
	    glob(HF_FORMAT("/sys/class/net/%s/lower_*", interface), 0, NULL, &below) != 0)
		return;
	snprintf(interface, IF_NAMESIZE, "%s",
		 strstr(below.gl_pathv[0], "lower_") + strlen("lower_"));
	globfree(&below);
	hf_card_go_below_vlans(interface);
}
