//! Control frames: fragments of large messages, and confirmations of handled messages.
//!
//! A control frame starts with a zero encoded in two bytes, an encoding that no sequence number uses. Its third byte is
//! its kind. The accepting node signals support for them in its [handshake](super::handshake), and the dialing node
//! then starts with one. A peer that does neither runs a release that is too old, and is refused.

use super::Settings;
use super::frame::CHUNK;
use crate::runtime::env::Tunable;

const PREFIX: [u8; 2] = [0x80, 0];

/// The bytes of a control frame before its content, without the length.
const HEAD: usize = PREFIX.len() + 1;

/// The frame length that a node accepts whatever its `frame_limit`, so that every control frame fits.
pub(super) const LIMIT_MIN: usize = 16;

/// The size of the largest message, as a multiple of `frame_limit`.
const FRAMES_MAX: usize = 256;

/// The length of the longest frame with a fragment.
const FRAGMENT: Tunable<usize> = Tunable::new("tcp fragment", CHUNK, 1 << 10..=32 << 10);

/// The content of a control frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Control<'a> {
    /// A fragment that others follow.
    Part(&'a [u8]),
    /// The last fragment. The fragments together are the content of an ordinary frame.
    Last(&'a [u8]),
    /// Asks for a confirmation of everything before this frame, which ends at this position of the sender's queue.
    Query(u64),
    /// The node has handled everything before that query, and its replies precede this frame.
    Confirm(u64),
}

impl<'a> Control<'a> {
    /// Returns the control frame with this content, or `None` if it is none.
    pub(super) fn read(frame: &'a [u8]) -> Option<Self> {
        let (kind, content) = frame.strip_prefix(&PREFIX)?.split_first()?;
        let position = || content.try_into().ok().map(u64::from_be_bytes);
        match kind {
            0 => Some(Control::Part(content)),
            1 => Some(Control::Last(content)),
            2 => position().map(Control::Query),
            3 => position().map(Control::Confirm),
            _ => None,
        }
    }

    /// Appends the frame, with its length, and returns the number of bytes.
    pub(super) fn write(self, to: &mut impl for<'b> Extend<&'b u8>) -> usize {
        let (kind, content): (u8, &[u8]) = match self {
            Control::Part(bytes) => (0, bytes),
            Control::Last(bytes) => (1, bytes),
            Control::Query(position) => (2, &position.to_be_bytes()),
            Control::Confirm(position) => (3, &position.to_be_bytes()),
        };
        let length = ((HEAD + content.len()) as u32).to_be_bytes();
        for bytes in [&length[..], &PREFIX, &[kind], content] {
            to.extend(bytes);
        }
        length.len() + HEAD + content.len()
    }
}

impl Settings {
    /// Returns the maximum message size in bytes: 256 times `frame_limit`, capped just below 4 GiB. The default is 1
    /// GiB.
    pub fn message_limit(&self) -> usize {
        self.frame_limit.saturating_mul(FRAMES_MAX).min(u32::MAX as usize)
    }

    /// Returns the number of bytes of a message that one fragment carries.
    pub(super) fn fragment(&self) -> usize {
        self.frame_limit.clamp(LIMIT_MIN, FRAGMENT.get()) - HEAD
    }
}

#[cfg(test)]
mod tests {
    use super::super::frame::{HEADER, encode};
    use super::*;

    #[test]
    fn control_frames_are_read_back_and_no_message_is_taken_for_one() {
        for control in [Control::Part(b"ab"), Control::Last(b""), Control::Query(0), Control::Confirm(u64::MAX)] {
            let mut frame = Vec::new();
            assert_eq!(control.write(&mut frame), frame.len());
            assert_eq!(Control::read(&frame[HEADER..]), Some(control));
            assert!(frame.len() - HEADER <= LIMIT_MIN);
        }
        for number in [0, 128, 1 << 14, u64::MAX] {
            let mut frame = Vec::new();
            encode(number, &[0_u8; 9], 100, &mut frame).expect("it is short");
            assert_eq!(Control::read(&frame[HEADER..]), None);
        }
    }
}
