use super::*;
use crate::consensus::replicated_log::compaction::{Applied, Compaction, restore};

/// Applies `count` entries of weight 1. Returns, for each snapshot, the index at which it took effect, its last index,
/// and the base of the log.
fn snapshots(compaction: Compaction, id: usize, size: u64, count: u64) -> Vec<(u64, u64, u64)> {
    let (mut durable, mut uncompacted) = (Durable { log: log(count), ..Durable::default() }, 0);
    let (machine, clients) = (&Machine(size), &Clients::default());
    let apply = |index| {
        uncompacted += 1;
        let applied = Applied { index, machine, clients, uncompacted: &mut uncompacted };
        let last = compaction.compact(Id::from(id), &mut durable, applied, header)?;
        assert_eq!(durable.snapshot.as_ref().map(|snapshot| snapshot.header.last.index), Some(last));
        Some((index, last, durable.log.base().index))
    };
    (1..=count).filter_map(apply).collect()
}

#[test]
fn a_snapshot_is_due_after_the_interval_or_half_the_size_of_the_machine() {
    let compaction = Compaction { after: 5, keep: 2, ahead: 0 };
    assert_eq!(snapshots(compaction, 1, 4, 12), [(5, 5, 3), (10, 10, 8)]);
    assert_eq!(snapshots(compaction, 1, 14, 15), [(7, 7, 5), (14, 14, 12)]);
}

#[test]
fn a_background_snapshot_takes_effect_later_and_the_first_is_early() {
    let compaction = |keep| Compaction { after: 32, keep, ahead: 4 };
    assert_eq!(snapshots(compaction(0), 0, 0, 70), [(2, 2, 2), (38, 34, 34), (70, 66, 66)]);
    assert_eq!(snapshots(compaction(3), 0, 0, 40), [(2, 2, 0), (38, 34, 34)]);
    assert_eq!(snapshots(compaction(6), 0, 0, 40), [(2, 2, 0), (38, 34, 32)]);
}

#[test]
fn background_snapshots_of_a_large_machine_are_staggered_by_server() {
    let second = |id| snapshots(Compaction { after: 16, keep: 0, ahead: 1 }, id, 168, 50)[1];
    assert_eq!([0, 1, 2, 3].map(second), [(39, 25, 25), (42, 28, 28), (45, 31, 31), (39, 25, 25)]);
}

#[test]
fn the_longest_interval_can_be_staggered() {
    let mut durable = Durable { log: log(2), ..Durable::default() };
    let taken = [(1, 1), (2, u64::MAX)].map(|(index, after)| {
        let applied = Applied { index, machine: &Machine(0), clients: &Clients::default(), uncompacted: &mut 1 };
        Compaction { after, keep: 0, ahead: 4 }.compact(Id::from(1), &mut durable, applied, header)
    });
    assert_eq!(taken, [Some(1), None]);
}

#[test]
fn a_snapshot_is_overdue_only_if_its_entries_weigh_twice_as_much_as_the_machine() {
    for (replayed, expected) in [(199, None), (200, Some(2))] {
        let mut durable = Durable { log: log(2), ..Durable::default() };
        let [_, second] = [(1, 1), (2, replayed)].map(|(index, mut weight)| {
            let (machine, clients) = (&Machine(100), &Clients::default());
            let applied = Applied { index, machine, clients, uncompacted: &mut weight };
            Compaction { after: 16, keep: 0, ahead: 4 }.compact(Id::from(0), &mut durable, applied, header)
        });
        assert_eq!(second, expected);
    }
}

#[test]
fn sessions_are_split_into_parts_by_number_and_by_size() {
    for (sessions, output, expected) in [(0, 0, vec![0]), (300, 0, vec![256, 44]), (3, 200 << 10, vec![2, 1])] {
        let mut clients = Clients::default();
        for session in 1..=sessions {
            clients.open(session, SESSIONS);
            clients.once(session, 1, 1000 - session, || vec![0; output]).expect("the session is open");
        }
        let mut durable = Durable { log: log(1), ..Durable::default() };
        let applied = Applied { index: 1, machine: &Machine(0), clients: &clients, uncompacted: &mut 1 };
        Compaction { after: 1, keep: 0, ahead: 0 }.compact(Id::from(0), &mut durable, applied, header);
        let snapshot = durable.snapshot.expect("it was due");
        let count = |piece: &_| if let Piece::Clients(some) = piece { some.len() } else { 0 };
        assert_eq!(snapshot.parts().map(count).collect::<Vec<_>>(), expected);
        assert!(restore(&mut Machine(0), &snapshot) == clients);
    }
}
