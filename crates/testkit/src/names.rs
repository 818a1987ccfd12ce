//! The names by which algorithms are known in the literature.

use crate::Algorithm;
use std::collections::BTreeMap;
use std::sync::{PoisonError, RwLock};

/// An algorithm's usual name and its aliases.
type Names = (&'static str, &'static [&'static str]);

/// The names of each algorithm, by its family and name. A replay finds aliases here, as it has no [`Algorithm`].
static NAMES: RwLock<BTreeMap<(&str, &str), Names>> = RwLock::new(BTreeMap::new());

/// Returns the form in which names are compared: lowercase, with hyphens for underscores and spaces.
#[doc(hidden)]
pub fn normalize(name: &str) -> String {
    name.to_ascii_lowercase().replace(['_', ' '], "-")
}

/// Returns `true` if `alias` is declared for an algorithm with this name.
pub(crate) fn is_alias(algorithm: &str, alias: &str) -> bool {
    let names = NAMES.read().unwrap_or_else(PoisonError::into_inner);
    names.iter().any(|((_, name), (_, aliases))| *name == algorithm && aliases.contains(&alias))
}

impl Algorithm {
    /// Declares the [usual name](Self::usual_name) and the [aliases](Self::aliases). Set the family first: the
    /// declaration applies to every algorithm of this process with the same family and name.
    ///
    /// ```
    /// use synod_testkit::Algorithm;
    ///
    /// let algorithm = Algorithm::new("two_phase").known_as("two-phase commit (2PC)", &["2pc"]);
    /// assert!(algorithm.is_called("2PC"));
    /// assert_eq!(algorithm.usual_name(), "two-phase commit (2PC)");
    /// ```
    pub fn known_as(self, usual_name: &'static str, aliases: &'static [&'static str]) -> Self {
        NAMES.write().unwrap_or_else(PoisonError::into_inner).insert((self.family, self.name), (usual_name, aliases));
        self
    }

    /// Returns the name used in the literature, as written within a sentence: "two-phase commit (2PC)".
    ///
    /// If none is [declared](Self::known_as), returns [`name`](Self::name).
    pub fn usual_name(&self) -> &'static str {
        self.names().map_or(self.name, |(usual, _)| usual)
    }

    /// Returns the other names that select this algorithm, such as `2pc`.
    pub fn aliases(&self) -> Vec<&'static str> {
        self.names().map_or(Vec::new(), |(_, aliases)| aliases.to_vec())
    }

    /// Returns `true` if `name` is this algorithm's name or one of its aliases.
    ///
    /// The comparison ignores ASCII case, and treats `-`, `_` and a space as the same character.
    pub fn is_called(&self, name: &str) -> bool {
        let name = normalize(name);
        normalize(self.name) == name || self.aliases().iter().any(|alias| normalize(alias) == name)
    }

    /// Returns the algorithm that [is called](Self::is_called) `name`, if `algorithms` has one.
    pub fn find<'a>(algorithms: &'a [Algorithm], name: &str) -> Option<&'a Algorithm> {
        algorithms.iter().find(|algorithm| algorithm.is_called(name))
    }

    fn names(&self) -> Option<Names> {
        NAMES.read().unwrap_or_else(PoisonError::into_inner).get(&(self.family, self.name)).copied()
    }
}
