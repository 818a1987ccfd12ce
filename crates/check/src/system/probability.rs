//! Exact probabilities.

use std::cmp::Ordering;
use std::fmt;

/// An exact probability, stored as a fraction in lowest terms. Create one from a pair such as `(8, 9)`.
///
/// ```
/// use synod::system::Probability;
///
/// let most = Probability::from((16, 18));
/// assert_eq!(most.to_string(), "8/9");
/// assert!(most > Probability::from((1, 2)) && most < Probability::ONE);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Probability {
    numerator: u64,
    denominator: u64,
}

impl Probability {
    /// Probability 0.
    pub const ZERO: Self = Probability { numerator: 0, denominator: 1 };
    /// Probability 1.
    pub const ONE: Self = Probability { numerator: 1, denominator: 1 };

    /// Returns the numerator of the fraction in lowest terms.
    pub fn numerator(self) -> u64 {
        self.numerator
    }

    /// Returns the denominator of the fraction in lowest terms.
    pub fn denominator(self) -> u64 {
        self.denominator
    }

    /// Returns the weighted mean of probabilities, or `None` if there are none or the fraction overflows.
    pub(crate) fn mean(all: impl IntoIterator<Item = (Self, u64)>) -> Option<Self> {
        let (mut sum, mut parts, mut count) = (0_u128, 1_u128, 0_u128);
        for (Probability { numerator, denominator }, times) in all {
            let denominator = u128::from(denominator);
            let common = greatest_common_divisor(parts, denominator);
            let more = u128::from(numerator).checked_mul(u128::from(times))?.checked_mul(parts / common)?;
            sum = sum.checked_mul(denominator / common)?.checked_add(more)?;
            parts = parts.checked_mul(denominator / common)?;
            count += u128::from(times);
        }
        let parts = parts.checked_mul(count).filter(|parts| *parts > 0)?;
        let common = greatest_common_divisor(sum, parts);
        let in_few_digits = |number: u128| u64::try_from(number / common).ok();
        Some(Probability { numerator: in_few_digits(sum)?, denominator: in_few_digits(parts)? })
    }
}

fn greatest_common_divisor(mut one: u128, mut other: u128) -> u128 {
    while other > 0 {
        (one, other) = (other, one % other);
    }
    one
}

impl From<(u64, u64)> for Probability {
    /// Creates a probability from a numerator and a denominator.
    ///
    /// # Panics
    ///
    /// Panics if the fraction exceeds 1 or the denominator is 0.
    fn from((numerator, denominator): (u64, u64)) -> Self {
        assert!(
            denominator > 0 && numerator <= denominator,
            "invalid probability {numerator}/{denominator}: it must be a fraction from 0 to 1"
        );
        let common = greatest_common_divisor(numerator.into(), denominator.into()) as u64;
        Probability { numerator: numerator / common, denominator: denominator / common }
    }
}

impl Ord for Probability {
    fn cmp(&self, other: &Self) -> Ordering {
        let crosswise = |one: &Self, other: &Self| u128::from(one.numerator) * u128::from(other.denominator);
        crosswise(self, other).cmp(&crosswise(other, self))
    }
}

impl PartialOrd for Probability {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Probability {
    /// Writes "8/9", "0" or "1".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.denominator {
            1 => write!(f, "{}", self.numerator),
            denominator => write!(f, "{}/{denominator}", self.numerator),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mean(all: &[((u64, u64), u64)]) -> Option<Probability> {
        Probability::mean(all.iter().map(|(fraction, times)| (Probability::from(*fraction), *times)))
    }

    #[test]
    fn a_mean_is_exact() {
        assert_eq!(mean(&[((1, 2), 1), ((1, 3), 1)]), Some((5, 12).into()));
        assert_eq!(mean(&[((1, 1), 2), ((0, 1), 1)]), Some((2, 3).into()));
        assert_eq!(mean(&[((0, 1), 3)]), Some(Probability::ZERO));
        assert_eq!(mean(&[((1, 1), 3)]), Some(Probability::ONE));
        assert_eq!(mean(&[]), None);
    }

    #[test]
    fn an_overflowing_fraction_is_not_rounded() {
        let tiny = (1, 1 << 63);
        assert_eq!(mean(&[(tiny, 1), (tiny, 1)]), Some(tiny.into()));
        assert_eq!(mean(&[(tiny, 1), ((0, 1), 1)]), None);
        assert_eq!(mean(&[((1, u64::MAX), 1), ((1, u64::MAX - 1), 1), ((1, u64::MAX - 2), 1)]), None);
        assert!(Probability::from((u64::MAX - 2, u64::MAX - 1)) < Probability::from((u64::MAX - 1, u64::MAX)));
    }

    #[test]
    #[should_panic = "invalid probability 9/8"]
    fn a_probability_above_one_panics() {
        let _ = Probability::from((9, 8));
    }
}
