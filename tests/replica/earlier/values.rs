//! Values in postcard, as an application stores them in its own state or files.

use super::fixtures::Case;
use std::collections::BTreeMap;
use synod::crdt::text::{Text, Update};
use synod::crdt::{Splice, Versioned};
use synod::link::authenticated::Keys;
use synod::link::hmac::SharedKeys;
use synod::signature::{Ed25519, Signatures};
use synod::stateright::actor::Id;

fn keys(id: usize) -> Ed25519 {
    let secrets = [1, 2, 3, 4].map(|byte| [byte; 32]);
    Ed25519::new("test", &secrets[id], secrets.each_ref().map(Ed25519::public_key))
}

/// A message, with the signature of process 0 and its MAC for process 1.
pub async fn signed(case: Case) {
    type Message = (Vec<u16>, BTreeMap<u64, char>, String);
    let (message, signature, code): (Message, Vec<u8>, [u8; 32]) =
        postcard::from_bytes(&case.bytes("postcard")).unwrap();
    let from = Id::from(0);
    let to = Id::from(1);
    assert!(keys(1).verify(from, &message, &signature) && keys(0).sign(&message) == signature);
    let shared = SharedKeys::deal(&[7; 32], to, 2);
    assert!(shared.is_authentic(from, to, &message, &code) && shared.authenticate(from, to, &message) == code);
}

/// One author typed `tea, cake time` letter by letter. The other deleted `cake`, and typed `café`.
pub async fn typed_text(case: Case) {
    let mut text: Versioned<Text> = postcard::from_bytes(&case.bytes("postcard")).unwrap();
    let mut other = text.clone();
    assert_eq!(text.value.to_string(), "tea, café time");
    text.edit(0.into(), Splice::insert(14, "!")).unwrap();
    other.edit(1.into(), Splice::insert(9, "s")).unwrap();
    text.merge(&other);
    assert_eq!(text.value.to_string(), "tea, cafés time!");
    assert_eq!(postcard::from_bytes(&postcard::to_vec(&text).unwrap()), Ok(text));
}

/// One author typed 30 letters at the top of "BC" and nested three pairs; the other made four edits meanwhile.
pub async fn nested_text(case: Case) {
    let bytes = case.bytes("postcard");
    let earlier: (Versioned<Text>, Versioned<Text>, Vec<Update>) = postcard::from_bytes(&bytes).unwrap();
    assert_eq!(postcard::to_vec(&earlier).unwrap(), bytes);
    let (mut merged, mut other, updates) = earlier;
    let mut applied = merged.clone();
    updates.into_iter().for_each(|update| drop(applied.apply(1.into(), update)));
    merged.merge(&other);
    assert_eq!(merged.value.to_string(), "dcbazyxwvutsrqponmlkjihgfedcba1B((()))n2é");
    assert_eq!(merged, applied);
    for index in (0..=merged.value.len()).rev() {
        assert_eq!(merged.edit(0.into(), Splice::insert(index, ".")).unwrap().1, [Splice::insert(index, ".")]);
    }
    other.merge(&merged);
    assert_eq!(other, merged);
}
