"""A script for Lightning's older package: two optimizers, data without a length, and averaged weights."""

import copy

import probe
import pytorch_lightning
import torch


class Stream(torch.utils.data.IterableDataset):
    def __iter__(self):
        samples = probe.Samples(4)
        return (samples[index] for index in range(probe.RANK, len(samples), 2))


class Gan(pytorch_lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.automatic_optimization = False
        self.generator, self.critic = probe.network(), probe.network()
        self.average = copy.deepcopy(self.generator).requires_grad_(False)

    def training_step(self, batch, _):
        step = self.global_step // 2
        probe.batch(step, batch[0])
        for sign, optimizer in zip((1, -1), self.optimizers(), strict=True):
            with self.toggled_optimizer(optimizer):
                optimizer.zero_grad()
                self.manual_backward(sign * self.critic(self.generator(torch.randn(2, 8))).mean())
                optimizer.step()
            probe.reach(f"between{step}")

    def on_train_batch_end(self, *_):
        for average, weight in zip(self.average.parameters(), self.generator.parameters(), strict=True):
            average.lerp_(weight.detach(), 0.1)

    def configure_optimizers(self):
        return [torch.optim.Adam(part.parameters(), 0.01) for part in (self.generator, self.critic)]


def main():
    probe.seed(probe.RANK)
    model, strategy = Gan(), "ddp_find_unused_parameters_true"
    trainer = pytorch_lightning.Trainer(accelerator="cpu", strategy=strategy, num_nodes=2, max_epochs=probe.EPOCHS)
    trainer.fit(model, torch.utils.data.DataLoader(Stream(), 2))
    if probe.VARIANT == "twice":
        trainer.fit_loop.max_epochs += 1
        trainer.fit(model, torch.utils.data.DataLoader(Stream(), 2))
    probe.end(model)


if __name__ == "__main__":
    main()
