//! Former names, which keep released programs compiling.

use crate::check::{Check, Subject};
use crate::event::{Data, Module};
use crate::system::{EnvelopeOf, Network, Parts, System};
use stateright::actor::Id;

pub mod system {
    use crate::system::{PropertyBuilder, SmallMap};

    /// The former name of [`SmallMap`].
    #[deprecated(note = "renamed to `SmallMap`")]
    pub type Few<K, V> = SmallMap<K, V>;

    /// The former name of [`PropertyBuilder`].
    #[deprecated(note = "renamed to `PropertyBuilder`")]
    pub type Claim<A, H> = PropertyBuilder<A, H>;
}

impl<A: Module, H: Data> System<A, H> {
    /// The former name of [`Self::crash_notifications`].
    #[deprecated(note = "renamed to `crash_notifications`")]
    pub fn obituaries(self, notification: impl Fn(Id) -> A::Wire + Send + Sync + 'static) -> Self {
        self.crash_notifications(notification)
    }

    /// The former name of [`Self::restrict_byzantine`].
    #[deprecated(note = "renamed to `restrict_byzantine`")]
    pub fn quoting(self, allowed: impl Fn(&H, &EnvelopeOf<A>) -> bool + Send + Sync + 'static) -> Self {
        self.restrict_byzantine(allowed)
    }

    /// The former name of [`Self::normalize`].
    #[deprecated(note = "renamed to `normalize`")]
    pub fn normalise(self, name: &'static str, function: impl Fn(&mut Parts<A, H>) + Send + Sync + 'static) -> Self {
        self.normalize(name, function)
    }
}

impl<S: Subject + ?Sized> Check<'_, S> {
    /// The former name of [`Self::max_steps`]. Depth counts states, so `max_depth(n + 1)` equals `max_steps(n)`.
    pub fn max_depth(mut self, depth: usize) -> Self {
        self.options.max_depth = Some(depth);
        self
    }
}

impl Network {
    /// The former name of [`Self::max_partitions`].
    #[deprecated(note = "renamed to `max_partitions`")]
    pub fn cuts(self, budget: u8) -> Self {
        self.max_partitions(budget)
    }
}

#[cfg(feature = "runtime")]
mod simulation {
    use crate::event::{Data, Module};
    use crate::runtime::simulation::{Judging, Simulation};

    impl<A: Module, H: Data> Simulation<A, H> {
        /// The former name of [`Self::check_properties`].
        #[deprecated(note = "renamed to `check_properties`")]
        pub fn judging(self, judging: Judging) -> Self {
            self.check_properties(judging)
        }
    }
}

impl crate::system::AnySystem {
    /// Like [`serve`](Self::serve), with a title and a property that is listed first. The UI draws its own diagram.
    #[deprecated(note = "use `serve`")]
    #[doc(hidden)]
    #[inline]
    pub fn serve_as(
        &self,
        address: std::net::SocketAddr,
        title: &str,
        featured: Option<&str>,
        _diagram: fn(&crate::system::AnySystem, &crate::system::Trace) -> String,
    ) {
        let mut ui = self.web_ui();
        ui.title = title.to_string();
        ui.first.extend(self.properties().into_iter().map(|(name, _)| name).filter(|name| Some(*name) == featured));
        stateright::Model::checker(ui).serve(address);
    }
}
