using System.Numerics;

namespace OrleansStore.Service.Routing;

/// <summary>Divides the memory for the keys of waiting jobs equally among the watched queues of a process. Safe for concurrent use.</summary>
/// <param name="readBytes">Returns the memory for all.</param>
internal sealed class BacklogShare(Func<long> readBytes)
{
    private readonly LinkedList<Action> _members = [];
    private volatile int _parts = 1;

    /// <summary>The memory for one queue. It halves when the number of queues has doubled, so that they seldom have to shrink.</summary>
    public long BytesOfEach => readBytes() / _parts;

    /// <summary>Adds a queue, with the function that shrinks it to <see cref="BytesOfEach"/>. Pass the result to <see cref="Leave"/>.</summary>
    public LinkedListNode<Action> Join(Action shrink)
    {
        LinkedListNode<Action> member;
        Action[] shrinking;
        lock (_members)
        {
            member = _members.AddLast(shrink);
            shrinking = _members.Count > _parts ? [.. _members] : [];
            _parts = Math.Max(_parts, (int)BitOperations.RoundUpToPowerOf2((uint)_members.Count));
        }

        Array.ForEach(shrinking, static each => each());
        return member;
    }

    public void Leave(LinkedListNode<Action> member)
    {
        lock (_members)
        {
            _members.Remove(member);
            if (_parts > 1 && _members.Count <= _parts / 4)
            {
                _parts /= 2;
            }
        }
    }
}
