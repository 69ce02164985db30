using OrleansStore.Consensus.Registers;

namespace OrleansStore.Consensus.Tests.Registers;

/// <summary>One datacenter: its disk, and its part of the register while its process runs.</summary>
internal sealed class RegisterNode
{
    private readonly RegisterWorld _world;

    // The latest incarnation that was heard of each datacenter; as durable as the disk.
    private readonly Dictionary<ushort, ReplicaId> _known = [];
    private EpochRegister? _register;

    // What is on its way to the disk.
    private RegisterState? _pending;

    // Counts lives of the process: what an earlier one was waiting for is void.
    private int _life;

    public RegisterNode(RegisterWorld world, ushort datacenter, ulong incarnation, RegisterState founding)
    {
        (_world, Id, Disk) = (world, ReplicaId.Create(datacenter, incarnation), founding);
        Start();
    }

    public ReplicaId Id { get; private set; }

    public RegisterState Disk { get; private set; }

    public bool IsUp => _register is not null;

    public bool IsProposing => _register?.IsProposing == true;

    public bool IsSettled => _register?.IsSettled == true;

    public void Start()
    {
        _register = new EpochRegister(Id, Disk, RegisterWorld.Patience, _world.Fork());
        var life = _life;
        _world.Every(TimeSpan.FromMilliseconds(50), () => life == _life, () => Act(register => register.Tick(_world.Now)));
        _world.Every(TimeSpan.FromMilliseconds(300), () => life == _life, Tell);
    }

    public void Crash()
    {
        if (_pending is { } pending && _world.Draw(2) == 0)
        {
            // The file was replaced, and nobody heard of it.
            Store(pending);
        }

        (_register, _pending, _life) = (null, null, _life + 1);
    }

    /// <summary>The disk is lost. What comes back is another incarnation, which knows what was in force when the store was founded.</summary>
    public void Wipe(RegisterState founding)
    {
        Crash();
        _known.Clear();
        (Id, Disk) = (ReplicaId.Create(Id.Datacenter, Id.Incarnation + 1), founding);
        Start();
    }

    public bool TryPropose(RegisterValue next)
    {
        var isTaken = false;
        Act(register => isTaken = register.TryPropose(_world.Now, next));
        return isTaken;
    }

    /// <summary>As links do, it refuses an incarnation once it has heard a later one.</summary>
    public void Hear(ReplicaId from, byte[] told) => Act(register =>
    {
        if (from.Incarnation < _known.GetValueOrDefault(from.Datacenter).Incarnation)
        {
            return;
        }

        _known[from.Datacenter] = from;
        register.Hear(from, RegisterState.Decode(told));

        // At times a link is down, and not all are seen.
        register.SeeAll(_known.Count == _world.Datacenters - 1 && _world.Draw(8) != 0 ? [Id, .. _known.Values] : []);
    });

    private void Act(Action<EpochRegister> input)
    {
        if (_register is { } register)
        {
            input(register);
            _world.Checker.OnState(Id, register.State);
            Write(register);
        }
    }

    private void Write(EpochRegister register)
    {
        if (_pending is not null || ReferenceEquals(register.State, Disk))
        {
            return;
        }

        var (state, life) = (register.State, _life);
        _pending = state;
        _world.After(_world.DrawDelay(40), () =>
        {
            if (life == _life)
            {
                Store(state);
                _pending = null;
                Act(each => each.CompleteWrite(state));
                Tell();
            }
        });
    }

    private void Store(RegisterState state)
    {
        Disk = state;
        _world.Checker.OnDurable(Id, state);
    }

    private void Tell()
    {
        var told = _register!.Durable;
        _world.Checker.OnTold(Id, told, Disk);
        _world.Send(this, told.Encode());
    }
}
