//! Larger systems of two-phase commit, checked with symmetry reduction over the participants.

use super::{coordinator_recovers, group, unanimous};

systems! {
    /// `all_vote_yes` with seven symmetric participants; the state count is derived by hand
    seven_participants: verified(SEVEN, unanimous(group(8), &PARTICIPANTS).interchangeable(PARTICIPANTS))
        .orbits(SEVEN_TOLD_APART);
    /// `coordinator_recovers` with five symmetric participants
    five_participants_with_restart: verified(
        5_198, coordinator_recovers(group(6), &PARTICIPANTS[..5]).interchangeable(1..=5),
    )
        .orbits(273_377);
}

const PARTICIPANTS: [usize; 7] = [1, 2, 3, 4, 5, 6, 7];

/// The state count of `seven_participants` without symmetry reduction, derived as for [`unanimous`]. Before the
/// request, each participant is ready or not. While the coordinator waits, each is in one of five stages, but not all
/// in the last; afterwards in one of three.
const SEVEN_TOLD_APART: u64 = 2_u64.pow(7) + (5_u64.pow(7) - 1) + 3_u64.pow(7);

/// With symmetry reduction, only the number of participants in each stage matters.
const SEVEN: u64 = ways(7, 2) + (ways(7, 5) - 1) + ways(7, 3);

/// Returns the number of ways to distribute indistinguishable `participants` over `places` stages.
const fn ways(participants: u64, places: u64) -> u64 {
    match (participants, places) {
        (0, _) | (_, 1) => 1,
        // The last stage is either empty or not.
        _ => ways(participants, places - 1) + ways(participants - 1, places),
    }
}
