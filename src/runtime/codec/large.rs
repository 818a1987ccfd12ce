//! Encodes a whole state, without holding its encoding and its decoded copy at the same time.

use super::input::Input;
use super::ser::Writer;
use super::{Encoding, Error, de};
use crate::runtime::env::stack::StackLimit;
use serde::{Serialize, de::DeserializeOwned};

impl Encoding {
    /// Like [`encode`](Self::encode), but returns consecutive blocks. It also refuses postcard that is too deep.
    pub(in crate::runtime) fn encode_large<T: Serialize + DeserializeOwned>(
        self,
        value: &T,
    ) -> Result<Vec<Vec<u8>>, Error> {
        let verified = match self {
            Encoding::Cbor => verify(value),
            Encoding::Postcard => stream(value, &mut |_| {}),
        };
        match verified {
            Ok(()) if self == Encoding::Cbor => blocks(value),
            Err(Error::TooDeep) => Err(Error::TooDeep),
            // The type may borrow from its input, or need postcard.
            _ => self.encode(value).map(|bytes| vec![bytes]),
        }
    }
}

/// Returns the length of a value in CBOR.
pub(in crate::runtime) fn cbor_length<T: Serialize>(value: &T) -> Result<usize, Error> {
    let mut length = 0;
    stream(value, &mut |block| length += block.len()).map(|()| length)
}

/// Compares the frequency of each byte, because the copy of a hash map has another order.
fn verify<T: Serialize + DeserializeOwned>(value: &T) -> Result<(), Error> {
    let (blocks, mut surplus) = (blocks(value)?, [0; 256]);
    blocks.iter().for_each(|block| count(&mut surplus, block, 1));
    let (copy, _) = de::read::<T>(Input::of_blocks(blocks), StackLimit::for_writing())?;
    stream(&copy, &mut |block| count(&mut surplus, block, -1))?;
    if surplus == [0; 256] { Ok(()) } else { Err(Error::changed()) }
}

fn count(frequencies: &mut [i64; 256], bytes: &[u8], weight: i64) {
    bytes.iter().for_each(|byte| frequencies[usize::from(*byte)] += weight);
}

fn blocks<T: Serialize>(value: &T) -> Result<Vec<Vec<u8>>, Error> {
    let mut blocks = Vec::new();
    stream(value, &mut |block| blocks.push(block.to_vec()))?;
    Ok(blocks)
}

fn stream<T: Serialize>(value: &T, sink: &mut dyn FnMut(&[u8])) -> Result<(), Error> {
    Writer::new(Vec::new(), Some(sink)).write(value).map(drop)
}
