//! Inclusions between failure models, by enumerating the observable behaviors of one small process under each.
//!
//! The process is sent three messages, and answers each with the number of messages that it has received.
//!
//! Source: Rudder, *Distributed Systems* (BU CS351, 2025), §2.4, theorem 4.1: crash-stop ⊂ omission ⊂ crash-recovery ⊂
//! Byzantine. The second inclusion holds only for a process that saves its state.

use std::collections::BTreeSet;

/// The reply to each message, if there is one.
type Heard = [Option<u8>; 3];

/// The fault that occurs when a message arrives.
#[derive(Clone, Copy)]
enum Fate {
    Nothing,
    Stop,
    OmitReceiving,
    OmitSending,
    RestartBefore,
    CrashBeforeSaving,
    CrashAfterSaving,
    Say(u8),
}

use Fate::*;

const CRASH_STOP: &[Fate] = &[Nothing, Stop];
const OMISSION: &[Fate] = &[Nothing, OmitReceiving, OmitSending];
const CRASH_RECOVERY: &[Fate] = &[Nothing, RestartBefore, CrashBeforeSaving, CrashAfterSaving];
const BYZANTINE: &[Fate] = &[OmitSending, Say(1), Say(2), Say(3)];

fn run(fates: [Fate; 3], saves: bool) -> Heard {
    let (mut count, mut has_stopped) = (0, false);
    let recovered = |count| if saves { count } else { 0 };
    fates.map(|fate| {
        has_stopped |= matches!(fate, Stop);
        let answer;
        (count, answer) = match fate {
            Nothing => (count + 1, Some(count + 1)),
            Stop | OmitReceiving => (count, None),
            OmitSending => (count + 1, None),
            RestartBefore => (recovered(count) + 1, Some(recovered(count) + 1)),
            CrashBeforeSaving => (recovered(count), None),
            CrashAfterSaving => (recovered(count + 1), None),
            Say(anything) => (count, Some(anything)),
        };
        answer.filter(|_| !has_stopped)
    })
}

fn heard(model: &[Fate], saves: bool) -> BTreeSet<Heard> {
    let n = model.len();
    (0..n * n * n)
        .map(|choice| run([choice, choice / n, choice / n / n].map(|digit| model[digit % n]), saves))
        .collect()
}

#[test]
fn each_model_includes_the_previous_one_if_the_process_saves() {
    let models = [CRASH_STOP, OMISSION, CRASH_RECOVERY, BYZANTINE].map(|model| heard(model, true));
    assert!(models.is_sorted_by(|weaker, stronger| weaker.is_subset(stronger)));
    // A stop leaves a prefix. Omissions leave no answer, one (1 + 2 + 3 ways), two (1 + 2 + 2) or all. A Byzantine
    // process sends nothing, or any number.
    assert_eq!(models.map(|model| model.len()), [4, 1 + 6 + 5 + 1, 13, 4 * 4 * 4]);
}

#[test]
fn omission_and_recovery_are_incomparable_without_storage() {
    let [stop, omission, recovery, lies] =
        [CRASH_STOP, OMISSION, CRASH_RECOVERY, BYZANTINE].map(|model| heard(model, false));
    let (remembers, forgets) = ([Some(1), None, Some(2)], [Some(1), Some(1), Some(1)]);
    assert!(omission.contains(&remembers) && !recovery.contains(&remembers));
    assert!(recovery.contains(&forgets) && !omission.contains(&forgets));
    assert!(stop.is_subset(&recovery) && recovery.is_subset(&lies));
}
