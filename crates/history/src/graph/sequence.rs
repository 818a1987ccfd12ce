//! A list of nodes in which a node can move, and two nodes can be compared in constant time.

/// A circular linked list whose nodes have ascending positions, with gaps between them.
#[derive(Default)]
pub struct Sequence {
    /// The last link is the head of the list, at position 0.
    links: Vec<Link>,
}

#[derive(Clone, Copy, Default)]
struct Link {
    position: u64,
    previous: u32,
    next: u32,
}

/// The position after all nodes.
const END: u64 = u64::MAX;

impl Sequence {
    /// Creates a sequence of the nodes `0..order.len()`.
    pub fn new(order: &[u32]) -> Self {
        let head = order.len() as u32;
        let mut sequence = Sequence { links: vec![Link::default(); order.len() + 1] };
        let (gap, mut previous) = (END / (u64::from(head) + 2), head);
        for (rank, node) in (1..).zip(order) {
            sequence.links[*node as usize].position = rank * gap;
            sequence.join(previous, *node);
            previous = *node;
        }
        sequence.join(previous, head);
        sequence
    }

    pub fn position(&self, node: u32) -> u64 {
        self.links[node as usize].position
    }

    pub fn move_before(&mut self, node: u32, other: u32) {
        let previous = self.links[other as usize].previous;
        if previous != node {
            self.move_after(node, previous);
        }
    }

    pub fn move_after(&mut self, node: u32, other: u32) {
        let Link { previous, next, .. } = self.links[node as usize];
        self.join(previous, next);
        self.join(node, self.links[other as usize].next);
        self.join(other, node);
        // Widens the range around the node until it is sparse enough, and spreads its nodes evenly.
        let head = self.links.len() as u32 - 1;
        let (mut low, mut high, mut count) = (other, self.links[node as usize].next, 1_u64);
        let gap = loop {
            let room = if high == head { END } else { self.position(high) } - self.position(low);
            if room / (count + 1) >= count.saturating_pow(2) || low == head && high == head {
                break room / (count + 1);
            }
            if low != head {
                (low, count) = (self.links[low as usize].previous, count + 1);
            }
            if high != head {
                (high, count) = (self.links[high as usize].next, count + 1);
            }
        };
        for _ in 0..count {
            let Link { position, next, .. } = self.links[low as usize];
            self.links[next as usize].position = position + gap;
            low = next;
        }
    }

    fn join(&mut self, first: u32, second: u32) {
        self.links[first as usize].next = second;
        self.links[second as usize].previous = first;
    }
}
