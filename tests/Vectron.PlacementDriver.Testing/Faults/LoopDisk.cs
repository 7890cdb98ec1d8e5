namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>
/// A separate file system for one node: ext4 in a sparse image on a small tmpfs. A test can fill it, freeze it, make it
/// read-only, or cause write errors by filling the underlying tmpfs.
/// </summary>
public sealed class LoopDisk : IAsyncDisposable
{
    private const int ImageMegabytes = 192;

    private readonly string backingFolder;

    private LoopDisk(string folder)
    {
        backingFolder = Path.Combine(folder, "below");
        Folder = Path.Combine(folder, "disk");
    }

    /// <summary>Tries to mount a temporary disk. Returns the reason if that fails, or null if it succeeds.</summary>
    public static async Task<string?> GetSkipReasonAsync()
    {
        if (Shell.GetSkipReason("mkfs.ext4", "fsfreeze") is { } skipReason)
        {
            return skipReason;
        }

        var folder = Directory.CreateTempSubdirectory("vectron-disk-");
        try
        {
            await (await MountAsync(folder.FullName)).DisposeAsync();
            folder.Delete(recursive: true);
            return null;
        }
        catch (InvalidOperationException exception)
        {
            return $"needs loop-mounted file systems: {exception.Message}";
        }
    }

    /// <summary>Where the file system is mounted.</summary>
    public string Folder { get; }

    private string ImagePath => Path.Combine(backingFolder, "image");

    private string ImageCopyPath => backingFolder + ".copy";

    private string FillerPath => Path.Combine(Folder, "filler");

    private string BackingFillerPath => Path.Combine(backingFolder, "filler");

    public static async Task<LoopDisk> MountAsync(string folder)
    {
        var disk = new LoopDisk(folder);
        _ = Directory.CreateDirectory(disk.backingFolder);
        _ = Directory.CreateDirectory(disk.Folder);
        await Shell.RunAsync($"mount -t tmpfs -o size={ImageMegabytes + 32}m tmpfs {disk.backingFolder}");
        await Shell.RunAsync($"truncate -s {ImageMegabytes}M {disk.ImagePath}");
        await Shell.RunAsync($"mkfs.ext4 -q -m 0 {disk.ImagePath}");
        await disk.MountImageAsync();
        return disk;
    }

    /// <summary>Fills the disk until the free space is below the minimum that the node's log requires.</summary>
    public void Fill() => FillUntilFreeBytesAtMost(4L << 20);

    /// <summary>Fills the disk until at most this many bytes are free.</summary>
    public void FillUntilFreeBytesAtMost(long maxFreeBytes)
    {
        while (FreeBytes > maxFreeBytes)
        {
            FillOneMebibyte();
        }
    }

    /// <summary>The number of free bytes.</summary>
    public long FreeBytes => new DriveInfo(Folder).AvailableFreeSpace;

    /// <summary>Uses up another MiB.</summary>
    public void FillOneMebibyte()
    {
        using var file = new FileStream(FillerPath, FileMode.Append);
        file.Write(new byte[1 << 20]);
    }

    public void DeleteFiller() => File.Delete(FillerPath);

    /// <summary>Blocks all writes until the disk is thawed.</summary>
    public Task FreezeAsync() => Shell.RunAsync($"fsfreeze -f {Folder}");

    public Task ThawAsync() => Shell.RunAsync($"fsfreeze -u {Folder}");

    /// <summary>
    /// Fills the tmpfs that holds the image, so that writes to new blocks fail with EIO when the kernel flushes them.
    /// </summary>
    public void FillBackingStore()
    {
        using var file = File.Create(BackingFillerPath);
        var block = new byte[1 << 16];
        try
        {
            while (true)
            {
                file.Write(block);
                file.Flush();
            }
        }
        catch (IOException)
        {
            // The tmpfs is full, as intended.
        }
    }

    /// <summary>Repairs the file system. The node that uses it must have exited.</summary>
    public async Task RepairAsync()
    {
        File.Delete(BackingFillerPath);
        await UnmountAsync(Folder);
        await SaveImageCopyAsync();
        await RestoreCopyAsync();
        _ = await Shell.TryRunAsync($"fsck.ext4 -y {ImagePath}");
        await MountImageAsync();
    }

    /// <summary>Copies the disk image. The copy holds only the data that the kernel has already flushed.</summary>
    public Task SaveImageCopyAsync() => Shell.RunAsync($"cp --sparse=always {ImagePath} {ImageCopyPath}");

    /// <summary>
    /// Restores the copy from <see cref="SaveImageCopyAsync"/> to simulate a power failure. The node must have exited.
    /// </summary>
    public async Task RevertToImageCopyAsync()
    {
        await UnmountAsync(Folder);
        await RestoreCopyAsync();
        await MountImageAsync();
    }

    /// <summary>Triggers an ext4 error, which remounts the file system read-only.</summary>
    public async Task MakeReadOnlyAsync()
    {
        var device = (await Shell.TryRunAsync($"findmnt -n -o SOURCE {Folder}")).Output.Trim();
        await File.WriteAllTextAsync($"/sys/fs/ext4/{Path.GetFileName(device)}/trigger_fs_error", "1");
    }

    public async ValueTask DisposeAsync()
    {
        // Unmount lazily, so that the mounts disappear even if something still holds them.
        _ = await Shell.TryRunAsync($"umount -l {Folder}");
        _ = await Shell.TryRunAsync($"umount -l {backingFolder}");
    }

    // Restore into a new file. Another process's mount namespace may keep the old file system alive even though umount
    // succeeded. Mounting the old image again would reuse that file system and its loop device, which may still be
    // read-only.
    private async Task RestoreCopyAsync()
    {
        File.Delete(ImagePath);
        await Shell.RunAsync($"cp --sparse=always {ImageCopyPath} {ImagePath}");
        File.Delete(ImageCopyPath);
    }

    private static async Task UnmountAsync(string folder)
    {
        await Eventually.TrueAsync(
            async () => (await Shell.TryRunAsync($"umount {folder}")).Code == 0,
            () => $"{folder} should be unmounted, but is still in use");
    }

    private Task MountImageAsync() => Shell.RunAsync($"mount -o loop,errors=remount-ro {ImagePath} {Folder}");
}
