//! Mutual exclusion.

mod ricart_agrawala;
