//! Harnesses for batch processing.

mod map_reduce;
