//! Network partitions, their healing, and scheduled faults.

use super::*;

impl<A: Module, H: Data> World<'_, A, H> {
    pub(super) fn plan_cut(&mut self) {
        let rules = &self.system.rules;
        let declared = !rules.network.partitions.is_empty();
        let allowed = if declared { self.cuts < rules.network.cuts } else { self.ticks.is_none() };
        if let Some(Partitions { after, .. }) = &self.conditions.partitions
            && allowed
        {
            let time = self.now + Span::new(after).draw(&mut self.random);
            self.put(time, Item::Cut);
        }
    }

    pub(super) fn cut_at_random(&mut self) {
        let Some(Partitions { lasts, one_way, .. }) = &self.conditions.partitions else { return };
        let partitions = &self.system.rules.network.partitions;
        if partitions.is_empty() {
            let sides = self.random.next_number();
            let (left, right): (Vec<usize>, Vec<usize>) =
                (0..self.processes.len()).partition(|id| sides >> (id % 64) & 1 == 0);
            self.links.sever(&left, &right);
            if !Chance::new(*one_way).falls(&mut self.random) {
                self.links.sever(&right, &left);
            }
        } else {
            let which = self.random.below(partitions.len());
            let [left, right] = &partitions[which].sides;
            self.links.sever(left, right);
            if !partitions[which].one_way {
                self.links.sever(right, left);
            }
            self.cuts += 1;
            self.declared_cut = true;
            self.unsaid_cut = Some(which as u8);
        }
        self.counts.cuts += 1;
        self.count(6, 0);
        let lasts = Span::new(lasts).draw(&mut self.random);
        self.put(self.now + lasts, Item::Heal);
    }

    /// Applies the partition to the mirrored run. Messages that arrived before it are delivered there only when their
    /// batch commits, so the partition waits for those commits, but no longer than until it heals.
    pub(super) fn say_cut(&mut self) {
        if let Some(which) = self.unsaid_cut.take()
            && let Some(mirror) = &mut self.mirror
        {
            mirror.cut(Some(which));
        }
    }

    pub(super) fn heal(&mut self) {
        self.count(7, 0);
        self.links.heal();
        self.say_cut();
        if std::mem::take(&mut self.declared_cut)
            && let Some(mirror) = &mut self.mirror
        {
            mirror.cut(None);
        }
        for (from, to, lost, message) in std::mem::take(&mut self.held) {
            self.lively -= 1;
            // Deliver now: FIFO order or the delay bound rules out a new delay.
            if self.system.rules.network.is_fifo() || self.ticks.is_some() {
                self.arrive(from, to, lost, message);
                continue;
            }
            let delay = self.links.get(from as usize, to as usize).delay.draw(&mut self.random);
            self.put(self.now + delay, Item::Message { from, to, lost, message });
        }
    }

    pub(super) fn arranged(&mut self, place: usize) {
        let simulation = self.simulation;
        match &simulation.schedule.incidents[place].1 {
            Incident::Crash { process, downtime } => {
                let life = self.processes[*process].life;
                self.crash(*process, CrashKind::Recovery);
                // Starting another incarnation cancels the randomly scheduled restart.
                if self.processes[*process].life != life {
                    self.processes[*process].life += 1;
                    let life = self.processes[*process].life;
                    let time = self.now + nanoseconds(*downtime);
                    self.put(time, Item::Restart { process: *process as u32, life });
                }
            }
            Incident::Stop { process } => self.crash(*process, CrashKind::Stop),
            // A message held until the partition heals would exceed the delay bound.
            Incident::Cut { .. } if self.ticks.is_some() => {}
            Incident::Cut { from, to } => {
                self.links.sever(from, to);
                self.counts.cuts += 1;
                self.count(6, 0);
            }
            Incident::Heal => self.heal(),
            Incident::FillDisk { process, lasts } => {
                self.processes[*process].full_until = self.now + nanoseconds(*lasts);
                self.counts.full_disks += 1;
                self.count(8, *process);
            }
        }
    }
}
