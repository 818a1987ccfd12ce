use synod::crdt::{BlindEdits, multi_value::MultiValue, or_set::OrSet, text::Text};

/// Has the bound of the handle's `edit`.
fn edit<T: BlindEdits>() {}

pub fn edits() {
    edit::<MultiValue<u8, u8>>();
    edit::<OrSet<u8>>();
    edit::<Text>();
}
