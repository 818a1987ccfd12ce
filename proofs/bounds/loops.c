// Callbacks for LLVM's coverage instrumentation that measure the loops of a program.
//
// Each call of a function keeps the path of basic blocks that it has taken, without cycles. A block that is already on
// the path closes a cycle: that is one more iteration of its loop, and the loops nested in it start again. This is how
// CBMC counts unwindings. At exit, the program prints each function that has run and its longest loop.

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

enum { CALLS = 1 << 12, BLOCKS = 1 << 18 };

struct block { uintptr_t address, is_entry; };
struct call { void *frame; uint32_t entry, path; };
struct visit { uint32_t block, iterations; };

static const struct block *blocks;
static uint32_t block_count;
// For the entry of a function that has run, one more than the iterations of its longest loop.
static uint32_t *unwindings;
static struct call calls[CALLS];
static struct visit path[BLOCKS];
static uint32_t depth, length;

static void note(uint32_t entry, uint32_t iterations) {
    if (unwindings[entry] <= iterations) unwindings[entry] = iterations + 1;
}

static void report(void) {
    extern char __executable_start;
    for (uint32_t block = 0; block < block_count; block++) {
        if (unwindings[block]) {
            fprintf(stderr, "%016lx %u\n", blocks[block].address - (uintptr_t)&__executable_start, unwindings[block]);
        }
    }
}

void __sanitizer_cov_trace_pc_guard_init(uint32_t *first, uint32_t *end) {
    if (unwindings) return;
    block_count = end - first;
    unwindings = calloc(block_count, sizeof *unwindings);
    for (uint32_t block = 0; block < block_count; block++) first[block] = block;
    atexit(report);
}

void __sanitizer_cov_pcs_init(const struct block *first, const struct block *end) {
    (void)end;
    blocks = first;
}

// Forgets the calls that have returned or unwound. The stack grows downward.
static void return_to(void *frame) {
    while (depth && calls[depth - 1].frame < frame) length = calls[--depth].path;
}

void __sanitizer_cov_trace_pc_guard(uint32_t *guard) {
    void *frame = __builtin_frame_address(0);
    uint32_t block = *guard;
    return_to((char *)frame + blocks[block].is_entry);
    if (depth == CALLS || length == BLOCKS) abort();
    if (blocks[block].is_entry) {
        calls[depth++] = (struct call){frame, block, length};
        return note(block, 0);
    }
    for (uint32_t place = calls[depth - 1].path; place < length; place++) {
        if (path[place].block == block) {
            length = place + 1;
            return note(calls[depth - 1].entry, ++path[place].iterations);
        }
    }
    path[length++] = (struct visit){block, 0};
}

// `==` on slices of integers compiles to these functions, which CBMC models as a loop over bytes.
int __real_memcmp(const void *, const void *, size_t);

static int compare(void *frame, const void *one, const void *other, size_t bytes) {
    return_to(frame);
    int is_caller_instrumented = depth && calls[depth - 1].frame == frame;
    if (is_caller_instrumented) note(calls[depth - 1].entry, bytes);
    return __real_memcmp(one, other, bytes);
}

int __wrap_memcmp(const void *one, const void *other, size_t bytes) {
    return compare(__builtin_frame_address(0), one, other, bytes);
}

int __wrap_bcmp(const void *one, const void *other, size_t bytes) {
    return compare(__builtin_frame_address(0), one, other, bytes);
}
