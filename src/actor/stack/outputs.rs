//! The outputs of a layer in a step.

use super::Layer;
use std::ops::Range;
use std::time::Duration;

/// The outputs of a handler of a [`Layer`].
pub struct Outputs<L: Layer> {
    pub(super) list: Vec<Output<L>>,
}

/// One of a layer's outputs.
pub(super) enum Output<L: Layer> {
    Request(L::RequestBelow),
    Indicate(L::Indication),
    Save(L::Storage),
    SetTimer(L::Timer, Range<Duration>),
    CancelTimer(L::Timer),
    Choose(String, Vec<L::Random>),
}

impl<L: Layer> Outputs<L> {
    pub(super) fn new() -> Self {
        Outputs { list: Vec::new() }
    }

    /// Makes a request to the module below.
    pub fn request(&mut self, request: L::RequestBelow) {
        self.list.push(Output::Request(request));
    }

    /// Makes an indication to the application above.
    pub fn indicate(&mut self, indication: L::Indication) {
        self.list.push(Output::Indicate(indication));
    }

    /// Makes each of some indications, such as those of an `Option`.
    pub fn indicate_all(&mut self, indications: impl IntoIterator<Item = L::Indication>) {
        self.list.extend(indications.into_iter().map(Output::Indicate));
    }

    /// Saves a value that must survive a crash, in place of the one that the layer saved before. The module below saves
    /// for itself.
    pub fn save(&mut self, storage: L::Storage) {
        self.list.push(Output::Save(storage));
    }

    /// Declares that the layer with this name is incorrect if a process restarts, so that a node
    /// [refuses a restart](crate::crash_stop). Call it in [`Layer::on_start`].
    pub fn assume_crash_stop(&mut self, algorithm: &str) {
        self.choose_random(crate::crash_stop::key(algorithm), Vec::new());
    }

    /// Arms a timer, or arms it anew. The name is the layer's own: the module below may have a timer of the same name.
    pub fn set_timer(&mut self, timer: L::Timer, duration: Range<Duration>) {
        self.list.push(Output::SetTimer(timer, duration));
    }

    /// Disarms a timer, if it is armed.
    pub fn cancel_timer(&mut self, timer: L::Timer) {
        self.list.push(Output::CancelTimer(timer));
    }

    /// Asks that one of these values be chosen at random, in place of an earlier question under the same key; no values
    /// withdraw the question. The key is the layer's own.
    pub fn choose_random(&mut self, key: impl Into<String>, values: Vec<L::Random>) {
        self.list.push(Output::Choose(key.into(), values));
    }
}
