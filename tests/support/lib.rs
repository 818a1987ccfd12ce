//! Test helpers. The unit tests of `synod` use them too, so this package must not depend on it.

pub mod blocking;
pub mod earlier;
pub mod od;
pub mod ports;
pub mod secrets;
#[cfg(unix)]
pub mod space;
pub mod wait;
