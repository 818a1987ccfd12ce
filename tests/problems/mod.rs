//! `synod-problems` and replay, on actors that are not the library's: each check must accept the correct actor and
//! reject the buggy one.

mod actors;
mod checking;
mod oracles;
mod recordings;
