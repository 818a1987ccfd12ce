//! An ordered list of numbers that can be removed and then restored in reverse order: Knuth's dancing links.

/// The numbers from 0 on that are left.
pub(super) struct Rest {
    /// The next number after each, counted from 1; the first one at 0.
    next: Vec<u32>,
    /// The number before each.
    last: Vec<u32>,
}

impl Rest {
    pub(super) fn new(count: usize) -> Self {
        let count = count as u32;
        Rest { next: (1..=count + 1).collect(), last: (0..=count + 1).map(|number| number.saturating_sub(1)).collect() }
    }

    pub(super) fn contains(&self, number: u32) -> bool {
        let link = number + 1;
        self.next[self.last[link as usize] as usize] == link
    }

    pub(super) fn remove(&mut self, number: u32) {
        let link = number as usize + 1;
        let (last, next) = (self.last[link], self.next[link]);
        self.next[last as usize] = next;
        self.last[next as usize] = last;
    }

    pub(super) fn put_back(&mut self, number: u32) {
        let link = number as usize + 1;
        let (last, next) = (self.last[link], self.next[link]);
        self.next[last as usize] = link as u32;
        self.last[next as usize] = link as u32;
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = u32> {
        let end = self.next.len() as u32;
        let mut link = 0;
        std::iter::from_fn(move || {
            link = self.next[link as usize];
            (link < end).then(|| link - 1)
        })
    }
}
