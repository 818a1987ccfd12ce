//! Views: the role of a process, and a picture of its state.
//!
//! A view is a function from a [`Process`] to a [`Picture`]. The Explorer draws the picture, and traces name the role.
//!
//! ```
//! use synod::broadcast::eager::Eager;
//! use synod::system::System;
//! use synod_testkit::Algorithm;
//! use synod_testkit::view::{Picture, Process};
//!
//! fn view(process: &Process<'_>) -> Picture {
//!     let role = if process.id() == 0 { "sender" } else { "receiver" };
//!     Picture::new(role).row("delivered", process.get("delivered"))
//! }
//!
//! let algorithm = Algorithm::new("flood").system("two", System::new(vec![Eager::<u8>::new(2); 2])).view(view);
//! ```

mod field;
mod picture;

pub use field::Field;
pub use picture::Picture;

use crate::run::Playground;
use crate::showcase::Guarantee;
use crate::{Algorithm, Case};
use std::any::Any;
use std::ops::Deref;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use synod::system::AnySystem;
use synod::system::cursor::Cursor;
use synod::system::structure::Value;

type View = Arc<dyn Fn(&Process<'_>) -> Picture + Send + Sync>;

/// How a system is displayed.
#[derive(Clone, Default)]
pub(crate) struct Viewer {
    view: Option<View>,
    labels: Option<fn(Field<'_>) -> Option<String>>,
    playground: Option<Playground>,
    pub(crate) guarantees: Arc<[Guarantee]>,
}

impl Viewer {
    pub(crate) fn of(system: &AnySystem) -> Option<&Self> {
        system.viewer.as_ref()?.downcast_ref()
    }

    pub(crate) fn change(system: &mut AnySystem, change: &dyn Fn(&mut Self)) {
        let mut viewer = Self::of(system).cloned().unwrap_or_default();
        change(&mut viewer);
        system.viewer = Some(Arc::new(viewer));
    }
}

/// A process that is up. It dereferences to its whole state as a [`Field`].
pub struct Process<'a> {
    id: usize,
    count: usize,
    typed: &'a dyn Any,
    state: Field<'a>,
}

impl<'a> Process<'a> {
    /// Returns the ID of the process.
    pub fn id(&self) -> usize {
        self.id
    }

    /// Returns the number of processes in the system.
    pub fn count(&self) -> usize {
        self.count
    }

    /// Returns the actor's state, or `None` if its type is not `S`. To use one view for systems that compose the actor
    /// differently, find its fields by name with [`Field::get`].
    pub fn state<S: Any>(&self) -> Option<&'a S> {
        self.typed.downcast_ref()
    }
}

impl<'a> Deref for Process<'a> {
    type Target = Field<'a>;

    fn deref(&self) -> &Field<'a> {
        &self.state
    }
}

impl Case {
    /// Sets the [view](crate::view) of this system's processes. Its mutants use it too.
    pub fn view(mut self, view: impl Fn(&Process<'_>) -> Picture + Send + Sync + 'static) -> Self {
        let view: View = Arc::new(view);
        Viewer::change(&mut self.system, &|viewer| viewer.view = Some(view.clone()));
        self
    }

    #[doc(hidden)]
    pub fn playground(mut self, playground: Playground) -> Self {
        Viewer::change(&mut self.system, &|viewer| viewer.playground = Some(playground));
        Case { slow: true, endless: true, ..self }
    }
}

impl Algorithm {
    /// Sets the [view](crate::view) of the systems added so far, except those that [have their own](Case::view).
    ///
    /// # Panics
    ///
    /// Panics if the algorithm has no systems yet.
    pub fn view(self, view: impl Fn(&Process<'_>) -> Picture + Send + Sync + 'static) -> Self {
        self.share_view(Arc::new(view))
    }

    /// Sets the diagrams' labels for the messages, timers, requests and indications of the systems added so far.
    ///
    /// `label` gets the whole value, and then what the wrappers of Synod's layers contain, until it returns a label.
    /// Otherwise the label is the value's name, with its fields if they are short. An empty label hides an indication.
    ///
    /// # Panics
    ///
    /// Panics if the algorithm has no systems yet.
    pub fn labels(mut self, label: fn(Field<'_>) -> Option<String>) -> Self {
        assert!(!self.systems.is_empty(), "{} has no systems yet: call `labels` after adding them", self.name);
        for case in &mut self.systems {
            Viewer::change(&mut case.system, &|viewer| viewer.labels = Some(label));
        }
        self
    }

    fn share_view(mut self, view: View) -> Self {
        assert!(!self.systems.is_empty(), "{} has no systems yet: call `view` after adding them", self.name);
        for case in &mut self.systems {
            Viewer::change(&mut case.system, &|viewer| _ = viewer.view.get_or_insert(view.clone()));
        }
        self
    }
}

/// Draws a process. Returns `None` if it is not up, or if the system has no view.
pub(crate) fn draw(cursor: &Cursor, id: usize) -> Option<Picture> {
    let view = Viewer::of(cursor.system())?.view.as_ref()?;
    let (typed, text) = (cursor.typed_state(id)?, cursor.process(id).state);
    let (value, lookups) = (Value::of(&text), Default::default());
    let process = Process { id, count: cursor.system().process_count(), typed, state: Field::new(&value, &lookups) };
    let picture = catch_unwind(AssertUnwindSafe(|| view(&process)));
    let mut picture = picture.unwrap_or_else(|_| Picture::new("").badge("the view panicked; see standard error"));
    picture.lookups = lookups.take();
    Some(picture)
}

/// Returns the label that the system's view gives a value.
#[doc(hidden)]
pub fn label(system: &AnySystem, value: &Value<'_>) -> Option<String> {
    let label = Viewer::of(system)?.labels?;
    catch_unwind(AssertUnwindSafe(|| label(Field::new(value, &Default::default())))).ok()?
}

/// Returns the label that the system's view gives the value with this text, or else the default one.
#[doc(hidden)]
pub fn short_label(system: &AnySystem, text: &str) -> String {
    Value::of(text).label(&|value| label(system, value))
}

#[doc(hidden)]
pub fn playground(system: &AnySystem) -> Option<&Playground> {
    Viewer::of(system)?.playground.as_ref()
}
