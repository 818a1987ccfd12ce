//! Registers.

mod abd;
mod masking;
