//! The Byzantine generals.

mod oral_messages;
