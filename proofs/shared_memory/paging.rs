//! Paging: three pages in two frames behave as a flat array.

use crate::choices::any_within;
use synod::shared_memory::paging::{Memory, Path};

fn memory_is_flat(read: fn(&mut Memory, usize) -> (u8, Path)) {
    let (mut memory, mut flat) = (Memory::new(2, 2, any_within("cached", 1..=3)), [0; 6]);
    for byte in 1..=4 {
        let address = any_within("address", 0..=5);
        if kani::any() {
            memory.write(address, byte);
            flat[address] = byte;
        } else {
            assert!(read(&mut memory, address).0 == flat[address], "another byte is read");
        }
    }
    assert!(std::array::from_fn(|address| read(&mut memory, address).0) == flat, "another byte is read");
    kani::cover!(flat.chunks(2).all(|page| page != [0, 0]), "more pages are written than fit into memory");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn a_read_finds_the_last_write_whatever_was_swapped() {
    memory_is_flat(Memory::read);
}

#[cfg(all(test, not(kani)))]
#[test]
fn a_page_fault_must_load_the_page_from_swap() {
    kani::stand_in::assert_refuted("another byte is read", || {
        memory_is_flat(|memory, address| match memory.read(address) {
            (_, Path::Fault) => (0, Path::Fault),
            found => found,
        });
    });
}
