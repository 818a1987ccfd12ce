//! The [reachability properties](synod_problems::broadcast::reachability) of broadcast.

pub use synod_problems::broadcast::reachability::{
    all_delivered as everything_arrives, crash_after_delivery as who_delivered_stops,
    partial_broadcast as broadcast_is_cut_off, partitions as cuts, sender_crash as stops,
    sender_crashes as senders_stop, *,
};
