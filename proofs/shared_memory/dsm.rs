//! Page ownership: a diff brings any earlier version of a page up to date.

use crate::choices::any_within;
use synod::shared_memory::dsm::Page;

fn a_difference_is_undone(difference: fn(&Page<usize, usize>, u64) -> Page<usize, usize>) {
    let (mut page, mut copy, copied) = (Page::default(), Page::default(), any_within("copied after", 0..=5));
    for write in 1..=5 {
        page.write(any_within("variable", 0..=2), write);
        if write == copied {
            copy = page.clone();
        }
    }
    copy.apply(difference(&page, copy.version));
    assert!(copy == page, "the copy is not the page");
    kani::cover!((1..5).contains(&copied), "the copy has some of the writes");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn a_difference_brings_a_copy_up_to_date() {
    a_difference_is_undone(Page::difference);
}

#[cfg(all(test, not(kani)))]
#[test]
fn a_diff_must_not_omit_a_write() {
    kani::stand_in::assert_refuted("the copy is not the page", || {
        a_difference_is_undone(|page, since| page.difference(since + 1))
    });
}
