//! Corrects the founders' addresses on a replica that takes them from its directory, and not from its options.
//!
//! The log has the addresses of later members, but not those of founders. A joining replica copies them from one
//! member, whose options may have had a mistake at that moment. So each replica announces its own address, and a peer
//! takes it if its own options list that address too. A mistake in the options of one replica thus does not spread.

use crate::runtime::host::Members;
use crate::runtime::replica::start::options::Options;

/// The announced field with the replica's address.
const ADDRESS: &str = "address";

/// Shows this replica's address to the peers that connect from now on.
pub(crate) fn announce_address(options: &Options, members: &Members) {
    members.announce(ADDRESS, options.address());
}

/// Takes the addresses of the founders as they connect. It never returns.
pub(crate) async fn correct_addresses(options: &Options, members: &Members) {
    let mut changes = members.subscribe();
    loop {
        for (peer, address) in members.of_peers::<String>(ADDRESS) {
            if options.contacts().any(|contact| *contact == address) {
                members.correct_founder(peer, address);
            }
        }
        changes.changed().await.expect("the members have the sender");
    }
}
