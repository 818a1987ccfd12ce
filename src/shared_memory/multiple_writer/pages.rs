//! Pages with twins and diffs.

use super::batches;
use crate::event::Data;
use crate::shared_memory::release::{Address, Config};
use std::collections::BTreeMap;
use std::mem;

/// Words of one page that a process has changed, in address order.
pub type Diff<V> = Vec<(Address, V)>;

/// A process's copy of the memory. The first write to a page saves a *twin*, a copy of the page. A *diff* has the words
/// that differ from the twin, so the diffs of processes that write different words of one page can be merged.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Pages<V> {
    words: BTreeMap<Address, V>,
    /// The twin of each page that was written since the last release, by the page's first address.
    twins: BTreeMap<Address, BTreeMap<Address, V>>,
}

impl<V> Default for Pages<V> {
    fn default() -> Self {
        Pages { words: BTreeMap::new(), twins: BTreeMap::new() }
    }
}

impl<V: Data> Pages<V> {
    /// Returns the value of a word.
    pub fn read(&self, address: Address) -> Option<&V> {
        self.words.get(&address)
    }

    /// Returns the twin of the page that contains `address`, if the page was written since the last release.
    pub fn twin(&self, config: &Config, address: Address) -> Option<&BTreeMap<Address, V>> {
        self.twins.get(config.page(address).start())
    }

    /// Writes a word.
    pub fn write(&mut self, config: &Config, address: Address, value: V) {
        let page = config.page(address);
        let copy = || self.words.range(page.clone()).map(|(address, value)| (*address, value.clone())).collect();
        self.twins.entry(*page.start()).or_insert_with(copy);
        self.words.insert(address, value);
    }

    /// Discards the twins, and returns a diff for each changed page. A diff that exceeds a message is split.
    pub fn take_diffs(&mut self, config: &Config) -> Vec<Diff<V>> {
        let mut diffs = Vec::new();
        for (first, twin) in mem::take(&mut self.twins) {
            let changed =
                self.words.range(config.page(first)).filter(|(address, value)| twin.get(address) != Some(value));
            diffs.extend(batches(changed.map(|(address, value)| (*address, value.clone())), config.message_limit()));
        }
        diffs
    }

    /// Applies a word of another process's diff. The twin gets it too, so that the word does not appear in the next
    /// local diff. A local change of the same word, which is a data race, is kept.
    pub fn apply(&mut self, config: &Config, address: Address, value: V) {
        let twin = self.twins.get_mut(config.page(address).start());
        let is_changed =
            twin.is_some_and(|twin| twin.insert(address, value.clone()).as_ref() != self.words.get(&address));
        if !is_changed {
            self.words.insert(address, value);
        }
    }
}
