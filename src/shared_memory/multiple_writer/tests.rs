use super::*;
use std::num::NonZeroU64;

fn config() -> Config {
    Config::new(2).page_words(NonZeroU64::new(10).unwrap())
}

fn write_all(pages: &mut Pages<char>, words: &[(u64, char)]) {
    words.iter().for_each(|(address, value)| pages.write(&config(), *address, *value));
}

#[test]
fn a_diff_has_the_changed_words_of_one_page() {
    let mut pages = Pages::default();
    write_all(&mut pages, &[(9, 'a'), (10, 'b'), (0, 'c'), (9, 'd'), (u64::MAX, 'e')]);
    assert_eq!(pages.take_diffs(&config()), [vec![(0, 'c'), (9, 'd')], vec![(10, 'b')], vec![(u64::MAX, 'e')]]);
    write_all(&mut pages, &[(10, 'x'), (10, 'b'), (9, 'd'), (1, 'f')]);
    assert_eq!(pages.take_diffs(&config()), [vec![(1, 'f')]], "restored and rewritten words are unchanged");
    assert!(pages.take_diffs(&config()).is_empty());
}

#[test]
fn a_remote_word_is_not_sent_again_and_does_not_replace_a_local_change() {
    let mut pages = Pages::default();
    write_all(&mut pages, &[(0, 'a')]);
    for address in [0, 1, 10] {
        pages.apply(&config(), address, 'r');
    }
    assert_eq!([0, 1, 10].map(|address| pages.read(address)), [Some(&'a'), Some(&'r'), Some(&'r')]);
    assert_eq!(pages.take_diffs(&config()), [vec![(0, 'a')]]);
}

#[test]
fn a_batch_reaches_the_limit_but_has_at_least_one_item() {
    let lengths = |bytes| Vec::from_iter(batches([0_u64; 5], bytes).map(|batch| batch.len()));
    assert_eq!([lengths(0), lengths(15), lengths(16), lengths(40)], [vec![1; 5], vec![1; 5], vec![2, 2, 1], vec![5]]);
}

#[test]
fn invalid_requests_are_refused_and_change_nothing() {
    let mut process = Process::<Vec<u8>, ()>::default();
    let mut run = |operation| {
        process.submit(Request { number: 1, operation });
        let Some(Task::Respond(response)) = process.execute(&config(), 0.into()) else { panic!("no response") };
        response.result.map_err(|refusal| refusal.to_string())
    };
    // The size includes the length.
    let value = |bytes: u64| vec![0; bytes as usize - size_of::<usize>()];
    let too_large = "the value has 268435457 bytes, but the limit is 268435456: split it over several words";
    assert_eq!(run(Operation::Write(0, value(VALUE_BYTES + 1))).unwrap_err(), too_large);
    assert_eq!(run(Operation::Read(0)), Ok(None));
    assert_eq!(run(Operation::Write(0, value(VALUE_BYTES))), Ok(None));
    assert_eq!(run(Operation::Release(0)).unwrap_err(), "this process does not hold lock 0: acquire it first");
    assert_eq!(run(Operation::Acquire(0)), Ok(None));
    assert!(run(Operation::Acquire(0)).unwrap_err().starts_with("this process already holds lock 0"));
}
