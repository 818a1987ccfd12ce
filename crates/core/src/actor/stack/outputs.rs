//! The outputs of a layer in a step.

use super::Layer;
use crate::declaration::Declaration;
use crate::link_model::Links;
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

    /// Makes every indication in `indications`, which may be an `Option`.
    pub fn indicate_all(&mut self, indications: impl IntoIterator<Item = L::Indication>) {
        self.list.extend(indications.into_iter().map(Output::Indicate));
    }

    /// Saves a value that must survive a crash, replacing the layer's previous save. The module below has its own
    /// storage.
    pub fn save(&mut self, storage: L::Storage) {
        self.list.push(Output::Save(storage));
    }

    /// Declares that the layer with this name is incorrect if a process restarts, so that a node
    /// [refuses a restart](crate::crash_stop). Call it in [`Layer::on_start`].
    pub fn assume_crash_stop(&mut self, algorithm: &str) {
        self.choose_random(Declaration::CrashStop(algorithm).key(), Vec::new());
    }

    /// Declares that the layer with this name is incorrect on weaker links than `links`, so that a node
    /// [refuses those](crate::link_model). Call it in [`Layer::on_start`].
    pub fn assume_links(&mut self, algorithm: &str, links: Links) {
        self.choose_random(Declaration::AssumesLinks(algorithm, links).key(), Vec::new());
    }

    /// Declares that the layer implements links with the properties of the links below it, and those of `added`. A
    /// layer that only preserves them adds [`Links::FAIR_LOSS`]. Call it in [`Layer::on_start`].
    pub fn provide_links(&mut self, added: Links) {
        self.choose_random(Declaration::ProvidesLinks(added).key(), Vec::new());
    }

    /// Sets or resets a timer. Timer names are local to the layer, so the module below may use the same name.
    pub fn set_timer(&mut self, timer: L::Timer, duration: Range<Duration>) {
        self.list.push(Output::SetTimer(timer, duration));
    }

    /// Cancels a timer, if it is set.
    pub fn cancel_timer(&mut self, timer: L::Timer) {
        self.list.push(Output::CancelTimer(timer));
    }

    /// Asks for a random choice among `values`, replacing a pending choice with the same key. An empty list withdraws
    /// the choice. Keys are local to the layer.
    pub fn choose_random(&mut self, key: impl Into<String>, values: Vec<L::Random>) {
        self.list.push(Output::Choose(key.into(), values));
    }
}
