// SPDX-License-Identifier: BSD-2-Clause
/* Seals (encrypts and authenticates) and opens gossip datagrams. seal.h shows the wire format. */
#include "syncd/core/seal.h"

#include <sodium.h>
#include <string.h>

#define UNADDRESSED  0x10
#define NONCE_OFFSET 4
#define AAD_SIZE     (4 + 3 * 8)
#define LENGTH_MAX   65535

_Static_assert(HF_CIPHER_KEY == crypto_aead_xchacha20poly1305_ietf_KEYBYTES, "key");
_Static_assert(HF_SEAL_HEADER - NONCE_OFFSET == crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
	       "nonce");
_Static_assert(HF_CIPHER_TAG == crypto_aead_xchacha20poly1305_ietf_ABYTES, "tag");

_Static_assert(sizeof(struct hf_identity) == 16, "id and boot id, as on the wire");

static uint16_t cluster_tag(uint64_t cluster)
{
	return cluster >> 48;
}

static void fill_aad(uint8_t aad[AAD_SIZE], const uint8_t *header, uint64_t cluster,
		     const struct hf_identity *recipient)
{
	memcpy(aad, header, 4);
	memcpy(aad + 4, &cluster, 8);
	memcpy(aad + 12, recipient ? recipient : &(struct hf_identity){ 0 }, 16);
}

size_t hf_seal(const struct hf_seal_keys *keys, uint64_t cluster, const struct hf_identity *sender,
	       uint64_t counter, const struct hf_identity *recipient, const uint8_t *plain,
	       size_t length, uint8_t *out)
{
	const struct hf_seal_key *key = &keys->key[0];
	uint16_t tag = cluster_tag(cluster);
	uint8_t aad[AAD_SIZE];

	out[0] = HF_SEAL_VERSION | (recipient ? 0 : UNADDRESSED);
	out[1] = key->id;
	memcpy(out + 2, &tag, 2);
	memcpy(out + 4, sender, 16);
	memcpy(out + 20, &counter, 8);
	fill_aad(aad, out, cluster, recipient);
	crypto_aead_xchacha20poly1305_ietf_encrypt(out + HF_SEAL_HEADER, NULL, plain, length, aad,
						   sizeof(aad), NULL, out + NONCE_OFFSET,
						   key->bytes);
	return length + HF_SEAL_OVERHEAD;
}

/* Tries each key whose ID matches the datagram's. IDs have one byte, so two keys may share one. */
static enum hf_seal_fault open_with_any_key(const struct hf_seal_keys *keys, const uint8_t *bytes,
					    size_t length, const uint8_t *aad, uint8_t *plain,
					    struct hf_seal_header *sealed)
{
	enum hf_seal_fault fault = HF_SEAL_KEY;

	for (uint32_t i = 0; i < keys->count; i++) {
		sealed->key = &keys->key[i];
		if (sealed->key->id != bytes[1])
			continue;
		fault = HF_SEAL_FORGED;
		if (crypto_aead_xchacha20poly1305_ietf_decrypt(
			    plain, NULL, NULL, bytes + HF_SEAL_HEADER, length - HF_SEAL_HEADER, aad,
			    AAD_SIZE, bytes + NONCE_OFFSET, sealed->key->bytes) == 0)
			return HF_SEAL_GOOD;
	}
	return fault;
}

enum hf_seal_fault hf_seal_open(const struct hf_seal_keys *keys, uint64_t cluster,
				const struct hf_identity *self, const uint8_t *bytes, size_t length,
				struct hf_seal_header *sealed, uint8_t *plain, size_t *plain_length)
{
	uint8_t aad[AAD_SIZE];
	uint16_t tag;

	if (length < HF_SEAL_OVERHEAD || length > LENGTH_MAX ||
	    (bytes[0] & ~UNADDRESSED) != HF_SEAL_VERSION)
		return HF_SEAL_MALFORMED;
	memcpy(&tag, bytes + 2, 2);
	memcpy(&sealed->sender, bytes + 4, 16);
	if (tag != cluster_tag(cluster))
		return HF_SEAL_CLUSTER;
	sealed->is_unaddressed = bytes[0] & UNADDRESSED;
	memcpy(&sealed->counter, bytes + 20, 8);
	fill_aad(aad, bytes, cluster, sealed->is_unaddressed ? NULL : self);
	*plain_length = length - HF_SEAL_OVERHEAD;
	return open_with_any_key(keys, bytes, length, aad, plain, sealed);
}
