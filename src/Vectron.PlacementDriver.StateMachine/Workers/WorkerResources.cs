namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>The resources of a worker's machine, as reported at registration; 0 means unknown.</summary>
public sealed record WorkerResources(int CpuCores, long MemoryBytes, long DiskBytes);
