//! Internal sizes, counts and times that each simulated run chooses anew.
//!
//! With the production values, a short run would never split a message, wrap a log or fill a queue.

use super::simulated::Process;
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::time::Duration;

/// A constant on whose exact value no guarantee depends. All processes of a run see the same value.
pub struct Tunable<T> {
    name: &'static str,
    default: T,
    range: RangeInclusive<T>,
}

impl<T: Quantity> Tunable<T> {
    /// Declares a constant with a unique name. Production uses `default`, and a simulation may choose from `range`.
    pub const fn new(name: &'static str, default: T, range: RangeInclusive<T>) -> Self {
        Tunable { name, default, range }
    }

    #[inline]
    pub fn get(&self) -> T {
        if super::is_simulated() { self.simulated() } else { self.default }
    }

    #[cold]
    fn simulated(&self) -> T {
        let range = self.range.start().to_units()..=self.range.end().to_units();
        let describe = |units| format!("{:?}", T::from_units(units));
        let chosen = Process::with_current(|process| process.world().tuning.choose(self.name, range, describe));
        chosen.flatten().map_or(self.default, T::from_units)
    }
}

/// A mechanism that only spares work or waiting, because another one gives the guarantee. Some simulated runs switch it
/// off, so that it cannot hide a fault of the other.
pub struct Redundancy(pub &'static str);

impl Redundancy {
    #[inline]
    pub fn is_on(&self) -> bool {
        !super::is_simulated() || Process::current().is_none_or(|process| !process.world().tuning.disables(self.0))
    }
}

/// A value that is a whole number of units.
pub trait Quantity: Copy + Debug {
    fn to_units(self) -> u64;
    fn from_units(units: u64) -> Self;
}

macro_rules! integer_quantities {
    ($($integer:ty),*) => {$(
        impl Quantity for $integer {
            fn to_units(self) -> u64 {
                self as u64
            }

            fn from_units(units: u64) -> Self {
                units as Self
            }
        }
    )*};
}

integer_quantities!(u8, u32, u64, usize);

/// The unit is a millisecond, which is the resolution of tokio's timers.
impl Quantity for Duration {
    fn to_units(self) -> u64 {
        self.as_millis() as u64
    }

    fn from_units(units: u64) -> Self {
        Duration::from_millis(units)
    }
}
