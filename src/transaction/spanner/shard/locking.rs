//! Two-phase locking with wound-wait: a transaction waits for older ones, and aborts younger ones.

use super::super::{Address, Error, Message, Name, Part};
use super::locks::{Mode, rank};
use super::{Active, Step};
use crate::event::Data;
use std::collections::BTreeSet;
use std::time::Duration;

impl<K: Data, V: Data> Step<'_, K, V> {
    pub(super) fn on_read(&mut self, name: Name, key: K, mode: Mode) {
        let active = self.active(name);
        if active.reads.contains(&key) {
            self.send_value(name, key);
        } else if active.part.is_none() && active.awaited.get_or_insert_with(|| key.clone()) == &key {
            self.state.awaited.insert(&key, mode, name);
            self.resume(name);
        }
    }

    pub(super) fn on_prepare(&mut self, name: Name, part: Part<K, V>) {
        if self.active(name).part.is_none() {
            part.writes.keys().for_each(|key| self.state.awaited.insert(key, Mode::Exclusive, name));
            self.active(name).part = Some(part);
        }
        self.resume(name);
    }

    pub(super) fn resume_woken(&mut self) {
        while let Some((_, name)) = self.woken.pop_first() {
            self.resume(name);
        }
    }

    /// Continues the read or the commit for which a transaction waits, if it gets the locks.
    fn resume(&mut self, name: Name) {
        match self.state.active.get(&name) {
            Some(Active { awaited: Some(key), .. }) => {
                let (key, mode) = (key.clone(), self.state.awaited.read_mode(key, name));
                if self.acquire(name, std::slice::from_ref(&key), mode) {
                    self.active(name).awaited = None;
                    self.active(name).reads.insert(key.clone());
                    self.send_value(name, key);
                }
            }
            Some(Active { part: Some(part), prepared: None, .. }) => {
                let keys = Vec::from_iter(part.writes.keys().cloned());
                if self.acquire(name, &keys, Mode::Exclusive) {
                    self.prepare(name);
                }
            }
            _ => {}
        }
    }

    /// Grants all of the awaited locks or none, and returns `true` if it did.
    fn acquire(&mut self, name: Name, keys: &[K], mode: Mode) -> bool {
        // Wound younger holders only after this check, so that waiting takes no time linear in the queue length.
        let state = &*self.state;
        if keys.iter().any(|key| state.held.has_older(key, mode, name) || state.awaited.has_older(key, mode, name)) {
            return false;
        }
        self.rivals(name, keys, mode).into_iter().for_each(|younger| self.wound(younger));
        if !self.rivals(name, keys, mode).is_empty() {
            return false;
        }
        for key in keys {
            self.state.awaited.remove(key, mode, name);
            self.state.held.insert(key, mode, name);
        }
        true
    }

    /// Returns the other transactions that hold a conflicting lock.
    fn rivals(&self, name: Name, keys: &[K], mode: Mode) -> BTreeSet<Name> {
        let locks = keys.iter().flat_map(|key| mode.conflicting().iter().map(move |mode| (key, *mode)));
        locks.flat_map(|(key, mode)| self.state.held.on(key, mode)).filter(|holder| *holder != name).collect()
    }

    /// Aborts a transaction. If it has voted, only its coordinator may do that.
    pub(super) fn wound(&mut self, name: Name) {
        if self.state.abortable.contains_key(&name) {
            self.decide(name, Err(Error::Conflict));
        } else if let Some(Active { part: Some(part), .. }) = self.state.active.get(&name) {
            self.messages.push((Address::Shard(part.coordinator), Message::Abort(name)));
        }
    }

    /// Releases all locks that a transaction holds or awaits.
    pub(super) fn release(&mut self, name: Name, active: &Active<K, V>) {
        let reads =
            active.reads.iter().chain(&active.awaited).flat_map(|key| [(key, Mode::Shared), (key, Mode::Update)]);
        let writes = active.part.iter().flat_map(|part| part.writes.keys()).map(|key| (key, Mode::Exclusive));
        for (key, mode) in reads.chain(writes) {
            self.state.held.remove(key, mode, name);
            self.state.awaited.remove(key, mode, name);
            let writer = self.state.awaited.on(key, Mode::Exclusive).next().map(rank);
            let readers = self.state.awaited.on(key, Mode::Shared).map(rank);
            self.woken.extend(readers.take_while(|reader| writer.is_none_or(|writer| *reader < writer)).chain(writer));
            // Without this: mutant release_wakes_no_updater.
            self.woken.extend(self.state.awaited.on(key, Mode::Update).next().map(rank));
        }
    }

    fn send_value(&mut self, name: Name, key: K) {
        let value = self.state.version(&key, Duration::MAX).and_then(|(_, value)| value.clone());
        self.send_to_client(name, Message::Value(name, key, value));
    }
}
