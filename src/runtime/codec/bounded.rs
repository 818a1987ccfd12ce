//! Decodes postcard from a peer, whose message could otherwise overflow the stack.

use crate::encoding::PostcardError;
use crate::runtime::env::stack::StackLimit;
use postcard::de_flavors::{Flavor, Slice};
use postcard::{Deserializer, UnexpectedEnd};
use serde::de::DeserializeOwned;

/// Fails if the value is nested too deeply, or bytes are left over.
pub(in crate::runtime) fn decode_bounded<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, PostcardError> {
    let mut deserializer = Deserializer::from_flavor(Bounded(Slice::new(bytes), StackLimit::for_reading()));
    let value = T::deserialize(&mut deserializer)?;
    if deserializer.finalize()?.is_empty() { Ok(value) } else { Err(PostcardError::TrailingBytes) }
}

struct Bounded<'d>(Slice<'d>, StackLimit);

impl<'d> Flavor<'d> for Bounded<'d> {
    type Remainder = &'d [u8];
    type PopError = UnexpectedEnd;
    type FinalizeError = !;

    /// Each level of a recursive type reads a variant, an option or a length. Too deep a level finds no more bytes.
    #[inline]
    fn pop(&mut self) -> Result<u8, UnexpectedEnd> {
        if self.1.is_exceeded() { Err(UnexpectedEnd) } else { self.0.pop() }
    }

    #[inline]
    fn size_hint(&self) -> Option<usize> {
        self.0.size_hint()
    }

    #[inline]
    fn try_take_n(&mut self, count: usize) -> Result<&'d [u8], UnexpectedEnd> {
        self.0.try_take_n(count)
    }

    fn finalize(self) -> Result<&'d [u8], !> {
        self.0.finalize()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_would_overflow_the_stack_is_an_error() {
        #[derive(serde::Deserialize)]
        struct List(#[allow(dead_code)] Option<Box<List>>);
        let decode = |depth| decode_bounded::<List>(&[vec![1; depth], vec![0]].concat());
        assert!(decode(500).is_ok() && decode(10_000_000).is_err());
    }
}
