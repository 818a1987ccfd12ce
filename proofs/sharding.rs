//! Consistent hashing: removing a server moves only its own keys, each to its next replica.

use crate::choices::any_within;
use synod::sharding::Ring;

fn only_its_own_keys_move(servers: fn(&Ring<usize>, u64) -> Vec<usize>) {
    let points = [(); 3].map(|()| [(); 2].map(|()| any_within("point", 0..=3) as u64));
    let mut ring = Ring::default();
    (0..3).for_each(|server| ring.add_at(server, points[server]));
    let (whole, gone, hash) = (ring.clone(), any_within("gone", 0..=2), any_within("hash", 0..=4) as u64);
    ring.remove(&gone);
    let mut others = servers(&whole, hash);
    others.retain(|server| *server != gone);
    assert!(
        others.len() == 2 && servers(&ring, hash) == others && ring.owner(hash) == others.first(),
        "another key moves"
    );
    ring.add_at(gone, points[gone]);
    assert!(ring == whole, "the order of arrival matters");
    kani::cover!(whole.owner(hash) == Some(&gone), "the key's owner is removed");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn a_server_that_goes_moves_only_its_own_keys() {
    only_its_own_keys_move(|ring, hash| ring.servers(hash).copied().collect());
}

#[cfg(all(test, not(kani)))]
#[test]
fn modulo_hashing_moves_the_keys_of_other_servers() {
    kani::stand_in::assert_refuted("another key moves", || {
        only_its_own_keys_move(|ring, hash| {
            let all = Vec::from_iter(ring.servers(0).copied());
            all.iter().copied().cycle().skip(hash as usize).take(all.len()).collect()
        });
    });
}
