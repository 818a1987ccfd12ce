//! A type-erased hasher, so that each type's `Hash` is compiled once.

use std::hash::Hasher;

/// Forwards to any hasher. Its methods are never inlined, so unoptimized crates call this crate's optimized code.
pub struct AnyHasher<'a>(&'a mut dyn Hasher);

impl<'a> AnyHasher<'a> {
    /// Wraps `hasher`.
    pub fn new(hasher: &'a mut dyn Hasher) -> Self {
        AnyHasher(hasher)
    }
}

macro_rules! forward {
    ($($method:ident: $type:ty),*) => {$(
        #[inline(never)]
        fn $method(&mut self, value: $type) {
            self.0.$method(value);
        }
    )*};
}

impl Hasher for AnyHasher<'_> {
    fn finish(&self) -> u64 {
        self.0.finish()
    }

    forward!(write: &[u8], write_u8: u8, write_u16: u16, write_u32: u32, write_u64: u64);
    forward!(write_usize: usize, write_isize: isize);
}
